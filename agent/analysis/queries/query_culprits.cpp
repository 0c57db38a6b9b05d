#include "analysis/queries/query_culprits.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "base/text.hpp"

namespace druidwatch::analysis {

using cluster::DruidView;

namespace {

std::string_view kind_of_culprit(const DruidView& druid, const QueryFault& fault) {
    switch (fault.blamed.culprit) {
        case Culprit::target:
            return is_task(druid, fault.blamed.target.node) ? "task" : "historical";
        case Culprit::busy_target:
            return "busy";
        case Culprit::link:
            return "connection";
        case Culprit::source:
            return druid.brokers.find(fault.source()) ? "broker" : "entry";
        case Culprit::data:
            return "data";
        default:
            return "unclear";
    }
}

std::string_view why_at_fault(Target::State state) {
    if (state == Target::State::named) return "which Druid's errors name";
    return state == Target::State::pauses ? "which answers the agent's direct requests late, too"
                                          : "where the agent's direct requests fail, too";
}

/// One sentence about some faults that have the same kind of culprit.
std::string describe_culprit(const DruidView& druid, const std::vector<const QueryFault*>& faults) {
    std::vector<std::string> certain;
    std::vector<std::string> possible;
    for (const auto* fault : faults) {
        const auto servers = fault->blamed.excuses_source() ? std::vector{fault->blamed.target.node}
                                                            : fault->failed.suspects;
        for (const auto& server : servers)
            (servers.size() == 1 ? certain : possible).push_back(title_of_server(druid, server));
    }
    auto& titles = certain.empty() ? possible : certain;
    sort_without_doubles(titles);
    const auto servers = (certain.empty() ? "one of " : "") + enumerate_some(titles);
    const auto& [failed, blamed, since] = *faults.front();
    if (blamed.culprit == Culprit::target)
        return fmt::format(" The fault is at {}, {}.", servers, why_at_fault(blamed.target.state));
    if (blamed.culprit == Culprit::busy_target)
        return fmt::format(" They wait for {}, which is slow.", servers);
    if (failed.last->servers.empty()) return {};  // the rest needs samples
    if (blamed.culprit == Culprit::link)
        return fmt::format(" The connection to {} is cut: direct queries are answered there.",
                           servers);
    if (blamed.culprit == Culprit::source)
        return fmt::format(
            " The fault is on the Broker's side: no data server is reached, although direct "
            "queries are answered by {}.",
            enumerate_some(titles));
    return fmt::format(" They fail for {}, which the agent has not queried directly.", servers);
}

}  // namespace

QueryCulprits culprits_of(const DruidView& druid, std::span<const QueryFault> faults) {
    QueryCulprits culprits{.kind = kind_of_culprit(druid, faults.front())};
    std::map<Culprit, std::vector<const QueryFault*>> by_culprit;
    for (const auto& fault : faults) {
        by_culprit[fault.blamed.culprit].push_back(&fault);
        if (fault.blamed.excuses_source())
            culprits.nodes.push_back(label_of_server(druid, fault.blamed.target.node));
        if (fault.blamed.culprit == Culprit::source) culprits.nodes.push_back(fault.source());
    }
    sort_without_doubles(culprits.nodes);
    for (const auto& its : by_culprit | std::views::values)
        culprits.sentences += describe_culprit(druid, its);
    return culprits;
}

std::string title_of_server(const DruidView& druid, const std::string& server) {
    return fmt::format("{} {}", is_task(druid, server) ? "the task at" : "Historical",
                       label_of_server(druid, server));
}

void add_evidence_of(const QueryFault& fault, const DruidView& druid, cluster::EvidenceList& list) {
    const auto& last = *fault.failed.last;
    auto lines = fault.blamed.target.evidence;
    if (const auto* node = historical_called(druid, fault.failed.suspects.front());
        node && lines.empty())
        lines = evidence_of_direct_query(*node);
    const auto what = last.segment.empty() ? last.subject : "the segment of " + last.segment;
    lines.insert(lines.begin(),
                 {last.node, fmt::format("query of {}: {}", what, last.error), last.answered.wall});
    for (auto& line : lines) {
        if (std::ranges::count(list, line) == 0) list.push_back(std::move(line));
    }
}

}  // namespace druidwatch::analysis
