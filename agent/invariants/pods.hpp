#pragma once

#include "invariants/catalog.hpp"

namespace druidwatch::invariants {

// What the API server of Kubernetes adds to the verdicts of all rows.

/// Adds the pods that are concerned to a violation. A warning becomes `unknown` if these pods only
/// start or end, as in a rolling update. A critical verdict always stays, because users suffer.
void add_pods(Verdict& verdict, const Invariant& row, const cluster::ClusterView& view,
              Monotonic now);

/// The verdicts of a row of ZooKeeper or the metadata store, if no pod of it is known; else
/// nullopt.
std::optional<Verdicts> verdicts_without_pods(const Invariant& row,
                                              const cluster::ClusterView& view, Monotonic now);

/// What the agent can't learn from the API server, although a person could change that.
cluster::EvidenceList gaps_of_kubernetes(const cluster::ClusterView& view, Monotonic now);

/// The URL of the master that holds the lock of this role; empty if that is not known.
std::string holder_of_lock(const cluster::ClusterView& view, cluster::Role role);

}  // namespace druidwatch::invariants
