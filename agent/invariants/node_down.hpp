#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// The row NodeDown of masters, Historicals, Brokers or Routers.
Verdicts processes_down(const Facts& facts, Tier tier);

/// NotAnnounced of the Brokers or the Historicals.
Verdicts not_announced(const Facts& facts, Tier tier);

/// The verdict about a node that only a peer reaches: the network path from here is broken, not the
/// node. The verdict is `holds` and not `unknown`, because `unknown` would let an alert that fires
/// already go on firing. TargetUnknown reports the broken path.
Verdict reached_by_peer(const NodeStatus& status);

/// The row HostDown of each tier, with a verdict for each node of the tier on a lost host.
Verdicts host_down(const cluster::ClusterView& view, Tier tier, Monotonic now);

}  // namespace druidwatch::invariants
