#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// A rolling upgrade of a large cluster takes hours.
inline constexpr milliseconds upgrade_takes = 24h;

/// Violated if processes of two versions of Druid have both run for `upgrade_takes`.
Verdicts versions_differ(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants
