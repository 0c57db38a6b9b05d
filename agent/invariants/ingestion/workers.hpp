#pragma once

#include "invariants/verdict.hpp"

/// The rules about whether tasks get a worker, and succeed there.
namespace druidwatch::invariants::ingestion {

/// The alert must fire before Druid gives an assigned task up, after five minutes.
inline constexpr milliseconds task_starts_within = 4min;

/// The Overlord has had workers, and lists none now.
Verdicts no_workers(const cluster::ClusterView& view, Monotonic now);
/// It lists only workers that take no task.
Verdicts no_workers_enabled(const cluster::ClusterView& view, Monotonic now);

// These have no verdict if the Overlord does not offer the answer.
Verdicts worker_unreachable(const cluster::ClusterView& view, Monotonic now);
Verdicts tasks_not_started(const cluster::ClusterView& view, Monotonic now);
Verdicts tasks_fail(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::ingestion
