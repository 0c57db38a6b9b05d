#include "cli/nagios.hpp"

#include <algorithm>
#include <set>

#include <boost/algorithm/string/erase.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alerting/alert_inputs.hpp"
#include "alerting/maintenance.hpp"
#include "alerting/runbooks.hpp"
#include "cli/terminal.hpp"
#include "watch/gaps/gap_list.hpp"

namespace druidwatch::cli {
namespace {

using invariants::Severity;
using invariants::State;

/// A sentence, and the answers that prove it.
struct ProvedText {
    std::string text;
    cluster::EvidenceList evidence;
};

struct Fault {
    alerting::AlertInput input;
    bool in_maintenance = false;
};

struct Findings {
    int critical = 0;
    int warning = 0;
    std::vector<Fault> faults;        ///< what a person should look at first comes first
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
            findings.faults.push_back({input, true});
        }
        return;
    }
    // One round does not prove that a cluster is down. If no node answered, the reason can also be
    // the network of this machine.
    const bool is_unreachable =
        invariants::InvariantId{input.key.tier, input.key.name} == invariants::rows::out_of_reach;
    if (input.state == State::unknown || is_unreachable) {
        findings.lacks_proof = true;
        if (!input.is_explained) add_unknown(findings, input);
        return;
    }
    if (severity == Severity::critical) ++findings.critical;
    if (severity == Severity::warning) ++findings.warning;
    if (severity > Severity::warning) return;
    findings.faults.push_back({input});
}

Findings find(const watch::Snapshot& snapshot) {
    const auto reported = snapshot.config ? snapshot.config->alerting : config::Alerting{};
    Findings findings;
    for (const auto& cluster : snapshot.clusters) {
        bool is_excused = false;  // the file tells `check` to ignore a finding
        const auto& rows = cluster.evaluated.rows();
        const analysis::Facts facts(cluster.view, snapshot.taken.mono);
        auto inputs = alerting::make_alert_inputs(cluster.view.name, rows, reported.overrides);
        alerting::add_absent_nodes(inputs, {facts, rows}, 0s);
        for (const auto& input : inputs) {
            const alerting::Alert alert{
                .key = input.key, .severity = input.severity, .absent_nodes = input.absence.nodes};
            const bool in_maintenance =
                alerting::in_maintenance(reported.maintenance, alert, snapshot.taken.wall);
            add(findings, input, in_maintenance);
            is_excused = is_excused || (input.state != State::holds &&
                                        (in_maintenance || input.severity == Severity::none));
        }
        if (!cluster.health.is_healthy.has_value() && !is_excused) findings.lacks_proof = true;
    }
    std::ranges::sort(findings.faults, {}, [](const Fault& fault) {
        const auto& key = fault.input.key;
        return std::tuple(fault.in_maintenance, fault.input.severity, !fault.input.cause.empty(),
                          invariants::find({key.tier, key.name}), key);
    });
    return findings;
}

/// Prepares a text for one line. Nagios takes everything after a | for performance data.
std::string one_line(std::string_view text) {
    auto line = without_control_characters(text);
    std::ranges::replace(line, '|', '/');
    return line;
}

/// "critical: DruidHaNoLeader (overlord): No Overlord says that it leads."
std::string fault_line(const Fault& fault, bool names_cluster) {
    const auto& key = fault.input.key;
    return fmt::format("{}: {} ({}{}): {}",
                       fault.in_maintenance ? "in maintenance" : name_of(fault.input.severity),
                       invariants::alert_name(key.name), names_cluster ? key.cluster + ", " : "",
                       name_of(key.tier), fault.input.text);
}

/// Writes all findings. An answer or a runbook can belong to several, but is written only once.
std::string text_of_findings(const Findings& findings, bool names_clusters) {
    std::string text;
    std::set<std::string> details;
    const auto write_once = [&](const std::string& detail) {
        if (details.insert(detail).second) text += "  " + one_line(detail) + "\n";
    };
    const auto write_evidence = [&](const cluster::EvidenceList& evidence) {
        for (const auto& [who, said, at] : evidence) write_once(fmt::format("{}: {}", who, said));
    };
    for (const auto& fault : findings.faults) {
        const auto& key = fault.input.key;
        text += one_line(fault_line(fault, names_clusters)) + "\n";
        const auto& cause = fault.input.cause;
        const bool begins_elsewhere = !cause.empty() && &fault != findings.faults.data();
        const auto advice =
            begins_elsewhere
                ? invariants::describe_related(key.tier, cause)
                : fmt::format("First: {}",
                              alerting::first_step({.key = key, .nodes = fault.input.nodes}));
        write_once(fmt::format("{} All steps: druidwatch runbook {}", advice,
                               invariants::runbook_of({key.tier, key.name})));
        write_evidence(fault.input.evidence);
    }
    for (const auto& reason : findings.unknown) {
        text += one_line("unknown: " + reason.text) + "\n";
        write_evidence(reason.evidence);
    }
    return text;
}

/// Only the gaps that nodes show: the first line has the others, and `audit` their remedies.
std::string text_of_gaps(const watch::Snapshot& snapshot) {
    std::string text;
    for (const auto& cluster : snapshot.clusters) {
        for (const auto& gap : gaps_of(snapshot, cluster)) {
            if (!gap.nodes.empty())
                text += fmt::format("not watched: {}\n  {}\n", one_line(gap.title()),
                                    one_line(gap.remedy));
        }
    }
    return text;
}

/// The headroom of each tier as performance data. Nagios warns below 1 and is critical below 0. One
/// replica of the segments is the operator's choice, so it is no warning.
std::string perfdata(const watch::Snapshot& snapshot) {
    std::vector<std::string> values;
    for (const auto& cluster : snapshot.clusters) {
        for (const auto& tier : cluster.headroom) {
            values.push_back(
                fmt::format("'{}_{}_headroom'={};{};0:", cluster.view.name, tier.tier,
                            tier.nodes ? std::to_string(*tier.nodes) : "U",
                            tier.tier == Tier::historical || !cluster.view.has_spares ? "" : "1:"));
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
    // `check` has only watched for some seconds, so it does not know the age of a fault.
    for (const auto& cluster : snapshot.clusters)
        sentences.push_back(
            one_line(boost::erase_last_copy(cluster.health.sentence, cluster.health.fault_age)));
    // Nagios shows only the first line, so that line must say what is unknown.
    const auto reason = findings.unknown.empty() ? "" : one_line(findings.unknown.front().text);
    if (status == 3 &&
        std::ranges::none_of(sentences, [&](const auto& one) { return one.contains(reason); }))
        sentences.insert(sentences.begin(), "Not everything could be checked: " + reason);
    auto text = fmt::format("DRUID {} - {} | {}\n", description[status], fmt::join(sentences, " "),
                            perfdata(snapshot));
    text += text_of_findings(findings, snapshot.clusters.size() > 1) + text_of_gaps(snapshot);
    return {status, std::move(text)};
}

NagiosResult nagios_unknown(const std::vector<std::string>& why) {
    return {3, fmt::format("DRUID UNKNOWN - {}\n", fmt::join(why, "\n"))};
}

}  // namespace druidwatch::cli
