#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::master {

/// The hold of ConfigurationDiverges while two masters lead. It explains MultipleLeaders then, so
/// it must fire before Alertmanager sends the first notification.
inline constexpr milliseconds diverging_leaders_hold{5s};

// Each function is the row of the same name in the catalog's master tier.
/// Violated if no Druid node is configured and ZooKeeper has none either.
Verdict none_found(const cluster::ClusterView& view, Monotonic now);
Verdict none_serving(const cluster::ClusterView& view, Monotonic now);
Verdict configuration_diverges(const cluster::ClusterView& view, Monotonic now);
Verdicts node_down(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::master
