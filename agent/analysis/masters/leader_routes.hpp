#pragma once

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

// Routers as witnesses of the masters: the agent asks the leaders through each Router.

enum class Route { leads, broken, unclear, none };

Route route_of(const cluster::Router& router, cluster::Role role, Monotonic now);

/// Whether a check failed because the Router does not have its path. By default a Router has no
/// management proxy, and forwards nothing to masters.
bool is_switched_off(const Failure* failure);

/// A Router that has reached the leader with a request of this epoch.
std::optional<cluster::Evidence> reached_leader_since(const cluster::ClusterView& view,
                                                      cluster::Role role, cluster::Epoch epoch,
                                                      Monotonic now);

/// Whether a Router reached this leader when it was last asked, and now can't be asked, because its
/// request to the leader of the other role hangs.
bool is_witness_blocked(const cluster::ClusterView& view, cluster::Role role, Monotonic now);

/// The Routers that fail to reach the leader; empty if another one reaches it.
cluster::EvidenceList none_reaches_leader(const cluster::ClusterView& view, cluster::Role role,
                                          Monotonic now);

}  // namespace druidwatch::analysis
