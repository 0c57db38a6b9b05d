#include "cli/nagios.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alerting/alert_inputs.hpp"
#include "alerting/maintenance.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

using invariants::Severity;
using invariants::State;

/// A sentence, and the answers that prove it.
struct ProvedText {
    std::string text;
    cluster::EvidenceList evidence;
};

struct Findings {
    int critical = 0;
    int warning = 0;
    std::vector<ProvedText> faults;
    std::vector<ProvedText> unknown;  ///< what could not be checked, each reason once
    bool lacks_proof = false;         ///< a verdict or the health of a cluster is not known
};

void add_unknown(Findings& findings, const alerting::AlertInput& input) {
    const auto same = std::ranges::find(findings.unknown, input.text, &ProvedText::text);
    if (same == findings.unknown.end()) {
        findings.unknown.push_back({input.text, input.evidence});
    } else {
        std::ranges::copy(input.evidence, std::back_inserter(same->evidence));
    }
}

void add(Findings& findings, const alerting::AlertInput& input, bool in_maintenance) {
    const auto severity = input.severity;
    if (input.state == State::holds || severity == Severity::none) return;
    if (in_maintenance) {
        if (input.state == State::violated) {
            findings.faults.push_back({"in maintenance: " + input.text, input.evidence});
        }
        return;
    }
    // One round does not prove that a cluster is down. If no node answered, the reason can also be
    // the network of this machine.
    const bool is_unreachable = input.key.tier == Tier::cluster && input.key.name == "Unreachable";
    if (input.state == State::unknown || is_unreachable) {
        findings.lacks_proof = true;
        if (!input.is_explained) add_unknown(findings, input);
        return;
    }
    if (severity == Severity::critical) ++findings.critical;
    if (severity == Severity::warning) ++findings.warning;
    if (severity > Severity::warning) return;
    findings.faults.push_back(
        {fmt::format("{}: {}", name_of(severity), input.text), input.evidence});
}

Findings find(const watch::Snapshot& snapshot) {
    const auto reported = snapshot.config ? snapshot.config->alerting : config::Alerting{};
    Findings findings;
    for (const auto& cluster : snapshot.clusters) {
        bool is_excused = false;  // the file tells `check` to ignore a finding
        for (const auto& input : alerting::make_alert_inputs(
                 cluster.view.name, cluster.evaluated.rows(), reported.overrides)) {
            const alerting::Alert alert{.key = input.key, .severity = input.severity};
            const bool in_maintenance =
                alerting::in_maintenance(reported.maintenance, alert, snapshot.taken.wall);
            add(findings, input, in_maintenance);
            is_excused = is_excused || (input.state != State::holds &&
                                        (in_maintenance || input.severity == Severity::none));
        }
        if (!cluster.health.is_healthy.has_value() && !is_excused) findings.lacks_proof = true;
    }
    return findings;
}

/// Prepares a text for one line. Nagios takes everything after a | for performance data.
std::string one_line(std::string_view text) {
    auto line = without_control_characters(text);
    std::ranges::replace(line, '|', '/');
    return line;
}

/// Writes all findings. One answer can prove several of them, but is written only once.
std::string text_of_findings(const Findings& findings) {
    std::string text;
    std::set<std::string> answers;
    const auto write = [&](std::string_view prefix, const ProvedText& finding) {
        text += one_line(fmt::format("{}{}", prefix, finding.text)) + "\n";
        for (const auto& [who, said, at] : finding.evidence) {
            const auto answer = one_line(fmt::format("  {}: {}", who, said)) + "\n";
            if (answers.insert(answer).second) text += answer;
        }
    };
    for (const auto& fault : findings.faults) write("", fault);
    for (const auto& reason : findings.unknown) write("unknown: ", reason);
    return text;
}

/// The headroom of each tier as performance data. Nagios warns below 1 and is critical below 0. One
/// copy of the segments is the operator's choice, so it is no warning.
std::string perfdata(const watch::Snapshot& snapshot) {
    std::vector<std::string> values;
    for (const auto& cluster : snapshot.clusters) {
        for (const auto& tier : cluster.headroom) {
            values.push_back(fmt::format("'{}_{}_headroom'={};{};0:", cluster.view.name, tier.tier,
                                         tier.nodes ? std::to_string(*tier.nodes) : "U",
                                         tier.tier == Tier::historical ? "" : "1:"));
        }
    }
    return fmt::format("{}", fmt::join(values, " "));
}

}  // namespace

NagiosResult nagios_result(const watch::Snapshot& snapshot) {
    const auto findings = find(snapshot);
    const int status = findings.critical > 0  ? 2
                       : findings.warning > 0 ? 1
                       : findings.lacks_proof ? 3
                                              : 0;
    constexpr std::string_view description[] = {"OK", "WARNING", "CRITICAL", "UNKNOWN"};
    std::vector<std::string> sentences;
    for (const auto& cluster : snapshot.clusters)
        sentences.push_back(one_line(cluster.health.sentence));
    // Nagios shows only the first line, so that line must say what is unknown.
    const auto reason = findings.unknown.empty() ? "" : one_line(findings.unknown.front().text);
    if (status == 3 &&
        std::ranges::none_of(sentences, [&](const auto& one) { return one.contains(reason); }))
        sentences.insert(sentences.begin(), "Not everything could be checked: " + reason);
    auto text = fmt::format("DRUID {} - {} | {}\n", description[status], fmt::join(sentences, " "),
                            perfdata(snapshot));
    text += text_of_findings(findings);
    return {status, std::move(text)};
}

NagiosResult nagios_unknown(const std::vector<std::string>& why) {
    return {3, fmt::format("DRUID UNKNOWN - {}\n", fmt::join(why, "\n"))};
}

}  // namespace druidwatch::cli
