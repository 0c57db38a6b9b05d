#include "exporters/rows/ingestion_rows.hpp"

#include <algorithm>

namespace druidwatch::exporters {

std::optional<std::size_t> IngestionRows::free_slots() const {
    if (workers.empty()) return {};
    std::size_t sum = 0;
    for (const auto& worker : workers) sum += free_slots_of(worker);
    return sum;
}

IngestionRows ingestion_rows(const cluster::ClusterView& view, Monotonic now) {
    if (!view.druid) return {};
    return {analysis::data_source_statuses(view, now), analysis::worker_statuses(view, now)};
}

std::size_t free_slots_of(const analysis::WorkerStatus& worker) {
    if (worker.state != analysis::WorkerState::enabled) return 0;
    // A worker that restarts with fewer slots may restore more tasks than it has slots.
    return worker.slots - std::min(worker.used_slots, worker.slots);
}

const analysis::Lag* lag_of(const analysis::DataSourceStatus& source) {
    return source.stream && source.stream->lag ? &*source.stream->lag : nullptr;
}

}  // namespace druidwatch::exporters
