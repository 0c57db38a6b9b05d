#include "analysis/queries/slow_nodes.hpp"

#include <fmt/format.h>

namespace druidwatch::analysis {

using cluster::DruidView;
using cluster::QueryTimes;

namespace {

/// A new JVM compiles its code, and its segments are not in the page cache yet.
constexpr milliseconds warm_up = 5min;

// Nodes are peers if they have the same kind and the same group.

std::string peer_group_of(const cluster::Historical& node, const DruidView& druid) {
    const auto* server = druid.server_of(node);
    return server ? server->second.tier : "";
}
std::string peer_group_of(const cluster::Broker& node, const DruidView&) { return node.group(); }
std::string peer_group_of(const cluster::Router&, const DruidView&) { return {}; }

bool is_late(const auto& node, Monotonic now) {
    return node.query_times &&
           QueryTimes::is_far_above(node.query_times->at_most(), node.query_times->usual()) &&
           query_time_of(node, now);
}

/// The times of a group, in ascending order.
struct PeerTimes {
    std::vector<milliseconds> medians;
    std::vector<milliseconds> longest;
};

template <class Node>
std::map<std::string, PeerTimes> times_of_groups(const cluster::NodesOfKind<Node>& nodes,
                                                 const Facts& facts) {
    std::map<std::string, PeerTimes> groups;
    for (const auto& node : nodes) {
        const auto time = query_time_of(node, facts.now);
        if (!time) continue;
        auto& group = groups[peer_group_of(node, facts.druid())];
        group.medians.push_back(*time);
        group.longest.push_back(node.query_times->at_most());
    }
    for (auto& group : groups | std::views::values) {
        std::ranges::sort(group.medians);
        std::ranges::sort(group.longest);
    }
    return groups;
}

/// `may_pass_on`: a node is late to which these nodes send their queries.
template <class Node>
std::vector<LateNode> late_among(const cluster::NodesOfKind<Node>& nodes, const Facts& facts,
                                 bool may_pass_on) {
    std::vector<LateNode> late;
    std::map<std::string, PeerTimes> groups;
    for (const auto& node : nodes) {
        if (!is_late(node, facts.now)) continue;
        if (groups.empty()) groups = times_of_groups(nodes, facts);
        const auto& times = *node.query_times;
        // The group has the node itself. If that is the slowest, this is the median of the others.
        const auto& [medians, longest] = groups.at(peer_group_of(node, facts.druid()));
        const auto middle = (medians.size() - 1) / 2;
        const bool is_warm =
            liveness_checks(node).front()->timeline().since_restart().contains(facts.now - warm_up);
        // A slow data server delays only some queries of a Broker, and some of each peer. So the
        // node's short times are compared with the peers' long times.
        const bool is_slow = times.is_full() && is_warm && !may_pass_on &&
                             longest[middle] <= QueryTimes::floor &&
                             QueryTimes::is_far_above(times.at_least(), times.usual()) &&
                             QueryTimes::is_far_above(times.at_least(), longest[middle]);
        late.push_back({node.node, times, medians[middle], is_slow});
    }
    return late;
}

}  // namespace

std::vector<LateNode> late_nodes(const Facts& facts, Tier tier) {
    const auto& druid = facts.druid();
    const auto is_any_late = [&](const auto& nodes) {
        return std::ranges::any_of(nodes, [&](const auto& one) { return is_late(one, facts.now); });
    };
    if (tier == Tier::historical) return late_among(druid.historicals, facts, false);
    if (tier == Tier::broker && is_any_late(druid.brokers))
        return late_among(druid.brokers, facts, is_any_late(druid.historicals));
    if (tier == Tier::router && is_any_late(druid.routers))
        return late_among(druid.routers, facts,
                          is_any_late(druid.historicals) || is_any_late(druid.brokers));
    return {};
}

std::string describe_query_time(milliseconds time) {
    return time < 1s ? fmt::format("{} ms", time.count())
                     : fmt::format("{:.1f} s", std::chrono::duration<double>(time).count());
}

}  // namespace druidwatch::analysis
