#pragma once

#include "invariants/verdict.hpp"

/// The rules about supervisors and workers. A verdict's node is the id of a supervisor.
namespace druidwatch::invariants::ingestion {

/// For the data sources that the file names, and for the others. Supervisors that have stopped
/// together for one cause have one verdict, under the id of the first one.
Verdicts named_stopped(const cluster::ClusterView& view, Monotonic now);
Verdicts others_stopped(const cluster::ClusterView& view, Monotonic now);

Verdicts supervisor_lost(const cluster::ClusterView& view, Monotonic now);

/// The Overlord has had workers, and lists none now.
Verdicts no_workers(const cluster::ClusterView& view, Monotonic now);
/// It lists only workers that take no task.
Verdicts no_workers_enabled(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::ingestion
