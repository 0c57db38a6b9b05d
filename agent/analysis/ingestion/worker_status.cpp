#include "analysis/ingestion/figures.hpp"

namespace druidwatch::analysis {

std::vector<WorkerStatus> worker_statuses(const cluster::ClusterView&, Monotonic) { return {}; }

}  // namespace druidwatch::analysis
