#pragma once

#include <set>

#include "alerting/maintenance.hpp"
#include "cluster/cluster_view.hpp"

namespace druidwatch::watch {

/// The tiers that may have a failover now because a node in one of these windows has stopped. Until
/// an alert fires, such a failover counts as maintenance. No alert comes later because of that.
std::set<Tier> planned_failovers(const cluster::ClusterView& view,
                                 const alerting::Windows& open_windows, Monotonic now);

}  // namespace druidwatch::watch
