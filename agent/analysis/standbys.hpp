#pragma once

#include <optional>

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

/// Whether a node could take over if the leader, or the primary, failed now.
enum class Readiness {
    leads,    ///< it leads already, or it is the primary
    next,     ///< it is first in the latch, so it should lead soon
    ready,    ///< it could take over
    unfit,    ///< it could not
    unclear,  ///< that is not known
};

/// Whether the master runs, but can't say who leads. `/leader` reads the election itself: in
/// ZooKeeper, in Consul, or at the API server of Kubernetes. Who can't read it can't win it.
bool fails_to_read_election(const cluster::ClusterView& view, cluster::Role role,
                            const cluster::Master& master, Monotonic now);

/// A master is ready if it is healthy, waits in the latch, and is not cut off from the metadata
/// store. Without a latch, it must answer
/// `/leader`.
Readiness readiness_of(const Facts& facts, cluster::Role role, const cluster::Master& master);

/// A database node is ready if it could be promoted without loss of data. In a group whose members
/// all write, the members beside the first need no promotion.
Readiness readiness_of(const Facts& facts, const cluster::DatabaseNode& node);

/// Evidence that Druid has more masters of the role than the agent watches; nullopt if it has no
/// more. Then the configuration names only some of them, or one address that leads to several, such
/// as a Service of Kubernetes.
std::optional<cluster::Evidence> unwatched_masters(const cluster::ClusterView& view,
                                                   cluster::Role role, Monotonic now);

/// How many nodes are ready; nullopt while one of them is unclear, or if none is ready and Druid
/// has masters that are not watched.
std::optional<int> standbys(const Facts& facts, cluster::Role role);
std::optional<int> standbys(const Facts& facts);

/// Evidence that a primary of PostgreSQL streams to more standbys than the agent watches.
std::optional<cluster::Evidence> unwatched_standbys(const cluster::MetadataView& view,
                                                    Monotonic now);

}  // namespace druidwatch::analysis
