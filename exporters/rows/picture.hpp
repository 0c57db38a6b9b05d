#pragma once

#include <set>

#include "exporters/rows/node_rows.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

/// One culprit of a fault.
struct ToRepair {
    Tier tier;
    /// A node, a supervisor, a data source or a named query. Empty if only the tier is known.
    std::string node;

    auto operator<=>(const ToRepair&) const = default;
};

BOOST_DEFINE_ENUM_CLASS(ConnectionState, proved, broken, affected, unknown, not_checked)

std::string_view name_of(ConnectionState state);

/// The requests from the nodes of one tier to those of another tier. `ingestion` stands for the
/// workers and their tasks.
struct Connection {
    Tier from;
    Tier to;
    /// `broken`: the connection must be repaired. `affected`: requests fail because of a node.
    ConnectionState state;
    /// If it is broken: between which nodes. A name is empty if it is not known.
    std::set<std::pair<std::string, std::string>> cuts{};
};

/// Where in a cluster its faults are. It follows from the alerts, so that the page blames what the
/// chat blames.
struct Picture {
    std::set<ToRepair> culprits;
    std::vector<Connection> connections;
};

Picture picture_of(const watch::ClusterSnapshot& cluster, const analysis::Facts& facts,
                   const std::vector<TierRows>& tiers);

}  // namespace druidwatch::exporters
