#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::router {

/// NoLeaderRoute waits for a failover, but at least for this time.
inline constexpr milliseconds shortest_route_hold = 30s;

// Each function is the row of the same name in the catalog's router tier.
Verdicts node_down(const cluster::ClusterView& view, Monotonic now);
Verdicts no_leader_route(const cluster::ClusterView& view, Monotonic now);
Verdicts no_broker_route(const cluster::ClusterView& view, Monotonic now);
Verdict none_serving(const cluster::ClusterView& view, Monotonic now);

/// Whether a question failed because the Router does not have its path. By default a Router has no
/// management proxy, and forwards nothing to masters.
bool is_switched_off(const Failure* failure);

// Routers as witnesses of the masters.

/// A Router that has reached the leader with a request of this epoch.
std::optional<cluster::Evidence> reached_leader_since(const cluster::ClusterView& view,
                                                      cluster::Role role, cluster::Epoch epoch,
                                                      Monotonic now);

/// The Routers that fail to reach the leader; empty if another one reaches it.
cluster::EvidenceList none_reaches_leader(const cluster::ClusterView& view, cluster::Role role,
                                          Monotonic now);

}  // namespace druidwatch::invariants::router
