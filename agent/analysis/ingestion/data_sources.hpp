#pragma once

#include "analysis/ingestion/figures.hpp"

namespace druidwatch::analysis {

/// The names are public: the API and the metrics have them. `batch`: it has no supervisor.
/// `late`: it is beyond its `max_age`. `behind`: it is beyond its `max_lag`, or falls behind.
BOOST_DEFINE_ENUM_CLASS(DataSourceState, batch, reading, behind, late, keeps_no_rows, stopped, lost,
                        suspended, not_publishing, completed, unknown, not_watched)

/// How fresh one data source is, as rules, `status`, page, API and metrics see it.
struct DataSourceStatus {
    std::string name;
    DataSourceState state = DataSourceState::batch;
    std::optional<WallTime> last_arrival{};  ///< the later one of `stream` and `batch`
    std::optional<StreamFigures> stream{};   ///< if it has a supervisor
    BatchFigures batch{};
    std::optional<ActiveTasks> tasks{};
};

/// Each data source that has segments, a supervisor or tasks; ordered by name.
std::vector<DataSourceStatus> data_source_statuses(const cluster::ClusterView& view, Monotonic now);

/// Its line after name and state: `last success 31 h ago; 3 failed since: "Max parse exceptions"`.
std::string describe(const DataSourceStatus& status, WallTime now);

}  // namespace druidwatch::analysis
