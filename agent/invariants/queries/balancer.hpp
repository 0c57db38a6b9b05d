#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::balancer {

inline constexpr milliseconds down_hold = 5s;
/// The holds of `skewed` with few Brokers, and with many.
inline constexpr milliseconds shortest_skewed_hold = 5min;
inline constexpr milliseconds longest_skewed_hold = 1h;

// Each function is the row of the same name in the catalog's balancer tier.
Verdicts down(const Facts& facts);
Verdicts routes_to_dead(const Facts& facts);
/// The verdicts are about Brokers, not balancers.
Verdicts skewed(const Facts& facts);
Verdict single_point(const cluster::ClusterView& view, Monotonic now);

/// Whether this is a Service of Kubernetes. Every worker forwards its address, so no host can fail.
bool is_service(const cluster::ClusterView& view, const cluster::Balancer& balancer);

}  // namespace druidwatch::invariants::balancer
