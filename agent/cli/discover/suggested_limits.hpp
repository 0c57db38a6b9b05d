#pragma once

#include "analysis/ingestion/data_sources.hpp"
#include "cluster/ingestion/task_list.hpp"

namespace druidwatch::cli::discovering {

/// An entry for `druid.data_sources`. It has `max_lag`, `max_age`, or no limit.
struct SuggestedLimit {
    config::DataLimits entry;
    std::string comment;  ///< what its time is based on: "now: lag 2 s"
};

/// Suggests a `max_lag` for each stream with a measured lag, and a `max_age` for each other data
/// source that has a successful job in `tasks`. A stream gets no `max_age`, because it may be idle
/// on purpose.
std::vector<SuggestedLimit> suggested_limits(std::span<const analysis::DataSourceStatus> statuses,
                                             const cluster::TaskList& tasks);

}  // namespace druidwatch::cli::discovering
