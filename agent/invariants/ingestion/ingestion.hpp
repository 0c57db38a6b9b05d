#pragma once

#include "invariants/verdict.hpp"

/// The rules about supervisors. A verdict's node is the id of a supervisor.
namespace druidwatch::invariants::ingestion {

/// For the data sources that the file names, and for the others. Supervisors that have stopped
/// together for one cause have one verdict, under the id of the first one.
Verdicts named_stopped(const cluster::ClusterView& view, Monotonic now);
Verdicts others_stopped(const cluster::ClusterView& view, Monotonic now);

Verdicts supervisor_lost(const cluster::ClusterView& view, Monotonic now);
Verdicts rows_not_published(const cluster::ClusterView& view, Monotonic now);
Verdicts rows_not_kept(const cluster::ClusterView& view, Monotonic now);
Verdicts stream_unreachable(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::ingestion
