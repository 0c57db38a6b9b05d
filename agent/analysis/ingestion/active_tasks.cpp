#include "analysis/ingestion/figures.hpp"

namespace druidwatch::analysis {

std::optional<ByDataSource<ActiveTasks>> active_tasks(const cluster::ClusterView&, Monotonic) {
    return {};
}

}  // namespace druidwatch::analysis
