#pragma once

#include "invariants/verdict.hpp"

/// The rules about whether tasks start, and succeed. They have no verdict if the Overlord does not
/// offer the answers.
namespace druidwatch::invariants::ingestion {

/// The alert must fire before Druid gives an assigned task up, after five minutes.
inline constexpr milliseconds task_starts_within = 4min;

/// Tasks wait behind tasks that make no progress, or beside free slots, or the queue is full.
Verdicts tasks_not_started(const cluster::ClusterView& view, Monotonic now);
Verdicts tasks_fail(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::ingestion
