#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::router {

/// NoLeaderRoute waits for a failover, but at least for this time.
inline constexpr milliseconds shortest_route_hold = 30s;

Verdicts no_leader_route(const cluster::ClusterView& view, Monotonic now);
Verdicts no_broker_route(const Facts& facts);
Verdict none_serving(const Facts& facts);

}  // namespace druidwatch::invariants::router
