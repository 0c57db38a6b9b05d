#include "cli/audit/text.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/utf8.hpp"
#include "cli/gap_text.hpp"

namespace druidwatch::cli::auditing {
namespace {

/// The witnesses that said the same, in the order in which they said it.
struct Line {
    std::vector<std::string> who;
    std::string said;
};

std::vector<Line> lines_of(const cluster::EvidenceList& evidence) {
    std::vector<Line> lines;
    for (const auto& one : evidence) {
        auto found = std::ranges::find(lines, one.said, &Line::said);
        if (found == lines.end()) {
            lines.push_back({{one.who}, one.said});
        } else if (std::ranges::find(found->who, one.who) == found->who.end()) {
            found->who.push_back(one.who);
        }
    }
    return lines;
}

std::string_view mark_of(Compliance compliance) {
    switch (compliance) {
        case Compliance::kept:
            return "passed ";
        case Compliance::broken:
            return "FAILED ";
        case Compliance::unknown:
            return "unknown";
    }
    return {};
}

std::string text_of(const Finding& finding) {
    const auto& outcome = finding.outcome;
    auto text = fmt::format("  {}  {}\n", mark_of(outcome.compliance), finding.requirement);
    const auto add = [&](const std::string& line) {
        text += fmt::format("           {}\n", without_control_characters(line));
    };
    add(outcome.text);
    for (const auto& line : lines_of(outcome.evidence))
        add(fmt::format("  {}: {}", fmt::join(line.who, ", "), line.said));
    if (!finding.remedy.empty()) add(fmt::format("Remedy: {}", finding.remedy));
    return text;
}

std::string text_of(const stopping::Part& loss) {
    using enum stopping::Outcome;
    const auto outcome = loss.answer.outcome();
    auto text = fmt::format("  {:7}  {}\n", outcome == not_now ? "not now" : name_of(outcome),
                            without_control_characters(loss.name));
    for (const auto& objection : loss.answer.objections)
        text += fmt::format("           {}\n", without_control_characters(objection.problem));
    return text;
}

std::string text_of(const ClusterAudit& audit) {
    auto text = fmt::format("{}: {} passed, {} failed, {} unknown.\n", audit.cluster,
                            audit.count(Compliance::kept), audit.count(Compliance::broken),
                            audit.count(Compliance::unknown));
    std::string_view source;
    for (const auto& finding : audit.findings) {
        if (finding.source != source) text += fmt::format("\n{}\n", finding.source);
        source = finding.source;
        text += text_of(finding);
    }
    if (!audit.differences.empty()) text += "\nWhich settings differ from those of the peers?\n";
    for (const auto& [node, differences] : audit.differences) {
        text += fmt::format("  {}\n", without_control_characters(node));
        for (const auto& one : differences)
            text += fmt::format("           {}\n", without_control_characters(one));
    }
    if (!audit.losses.empty()) text += "\nDoes the cluster survive the loss of a host or a zone?\n";
    for (const auto& loss : audit.losses) text += text_of(loss);
    return text + '\n' + gap_text(audit.gaps);
}

}  // namespace

std::string text_of(const std::vector<ClusterAudit>& audits) {
    std::string text;
    for (const auto& audit : audits) {
        if (!text.empty()) text += '\n';
        text += text_of(audit);
    }
    return text;
}

}  // namespace druidwatch::cli::auditing
