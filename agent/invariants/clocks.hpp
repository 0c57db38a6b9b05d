#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// ClocksDiffer: the clock of a master, a Broker or a Historical differs from those of the others.
/// There is no verdict until two of them have told their time.
Verdicts clocks_differ(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants
