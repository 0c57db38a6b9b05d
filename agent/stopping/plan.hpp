#pragma once

#include "stopping/answer.hpp"
#include "stopping/nodes.hpp"

namespace druidwatch::stopping {

/// An order in which all these nodes can restart: by `Kind` or by host, and leaders last. It is
/// cut short if the request is abandoned.
std::vector<Part> plan_restart(const cluster::ClusterView& view, const Details& details,
                               Nodes nodes, const Request& request, Monotonic now);

/// Whether the cluster survives the loss of each host and each zone. A failover of the database and
/// failed tasks count as surviving.
std::vector<Part> judge_losses(const cluster::ClusterView& view, const Details& details,
                               const Nodes& nodes, Monotonic now);

}  // namespace druidwatch::stopping
