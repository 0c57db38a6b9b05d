#pragma once

#include "invariants/verdict.hpp"

/// The rules about whether the Overlord has workers for its tasks.
namespace druidwatch::invariants::ingestion {

/// The Overlord has had workers, and lists none now.
Verdicts no_workers(const cluster::ClusterView& view, Monotonic now);
/// It lists only workers that take no task.
Verdicts no_workers_enabled(const cluster::ClusterView& view, Monotonic now);
/// It gets no answer from a worker. There is no verdict if the Overlord does not tell that.
Verdicts worker_unreachable(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::ingestion
