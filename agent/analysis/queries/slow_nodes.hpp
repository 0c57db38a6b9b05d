#pragma once

// Compares how long the nodes take for small sample queries. Like Envoy's outlier detection, it
// compares a node with its peers, so that a cluster that is busy everywhere has no slow node.

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

/// The median of the node's last small sample queries; nullopt if it has answered none lately.
template <class Node>
std::optional<milliseconds> query_time_of(const Node& node, Monotonic now) {
    const bool is_current = node.query_times && now - node.query_times->last_added_at() <=
                                                    node.sample_queries.stale_after();
    return is_current ? std::optional(node.query_times->median()) : std::nullopt;
}

/// A node that has lately taken far longer than usual.
struct LateNode {
    const std::string& node;
    const cluster::QueryTimes& times;
    milliseconds of_others{};  ///< the median of its peers
    /// It stays far slower than its peers, too, and neither its start nor another node explains it.
    bool is_slow = false;
};

/// Of the Historicals, the Brokers or the Routers.
std::vector<LateNode> late_nodes(const Facts& facts, Tier tier);

/// "40 ms" or "3.1 s"
std::string describe_query_time(milliseconds time);

}  // namespace druidwatch::analysis
