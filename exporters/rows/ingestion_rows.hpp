#pragma once

#include <optional>
#include <vector>

#include "analysis/ingestion/data_sources.hpp"

namespace druidwatch::exporters {

/// The data sources and the workers of a cluster, at one moment.
struct IngestionRows {
    std::vector<analysis::DataSourceStatus> data_sources{};
    std::vector<analysis::WorkerStatus> workers{};

    /// The slots of all workers that a new task can get; nullopt if no worker is known.
    std::optional<std::size_t> free_slots() const;
};

IngestionRows ingestion_rows(const cluster::ClusterView& view, Monotonic now);

/// 0 if the worker takes no new task.
std::size_t free_slots_of(const analysis::WorkerStatus& worker);

/// nullptr if the data source has no stream, or if the lag is not known.
const analysis::Lag* lag_of(const analysis::DataSourceStatus& source);

}  // namespace druidwatch::exporters
