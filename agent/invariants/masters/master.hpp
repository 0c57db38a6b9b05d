#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::master {

/// The hold of ConfigurationDiverges while two masters lead. It explains MultipleLeaders then, so
/// it must fire before Alertmanager sends the first notification.
inline constexpr milliseconds diverging_leaders_hold{5s};

/// Evidence that the agent looks for Druid in the wrong place: ZooKeeper has nothing of Druid
/// there, but a master leads. That is no fault of the masters, so TargetUnknown reports it.
std::optional<cluster::Evidence> wrong_base_path(const cluster::ClusterView& view, Monotonic now);

// Each function is the row of the same name in the catalog's master tier.
/// Violated if ZooKeeper has no master, unless a configured master shows that Druid works.
Verdict none_found(const cluster::ClusterView& view, Monotonic now);
Verdict none_serving(const Facts& facts);
Verdict configuration_diverges(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::master
