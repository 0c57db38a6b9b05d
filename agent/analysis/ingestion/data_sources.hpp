#pragma once

#include <span>

#include "analysis/ingestion/figures.hpp"
#include "analysis/ingestion/supervisors.hpp"

namespace druidwatch::analysis {

/// The names are public: the API and the metrics have them. `batch`: it has no supervisor.
/// `late`: it is beyond its `max_age`. `behind`: it is beyond its `max_lag`, or falls behind.
BOOST_DEFINE_ENUM_CLASS(DataSourceState, batch, reading, behind, late, keeps_no_rows, stopped, lost,
                        suspended, not_publishing, completed, unknown, not_watched)

/// How a figure compares with its limit, from best to worst. Without a limit, it is `kept`.
enum class LimitState { kept, not_known, exceeded };

/// How fresh one data source is, as rules, `status`, page, API and metrics see it.
struct DataSourceStatus {
    std::string name;
    DataSourceState state = DataSourceState::batch;
    /// The later one of `stream` and `batch`. While a stream is read, `batch` alone tells nothing.
    std::optional<WallTime> last_arrival{};
    std::optional<StreamFigures> stream{};  ///< if it has a supervisor
    BatchFigures batch{};
    std::optional<ActiveTasks> tasks{};
    std::string why{};  ///< its supervisor has stopped, is unknown or is not watched
    /// The oldest of the last reports of its running supervisors. `stream` tells of that moment.
    std::optional<Instant> reported_at{};

    config::DataLimits limits{};
    LimitState of_max_age = LimitState::kept;
    LimitState of_max_lag = LimitState::kept;
};

/// Each data source that has segments, a supervisor or tasks; ordered by name.
std::vector<DataSourceStatus> data_source_statuses(const cluster::ClusterView& view, Monotonic now);

/// `now` on the clock of the last arrivals. Unlike `wall_time`, it follows a clock that was set.
WallTime wall_time_of_figures(const cluster::ClusterView& view, Monotonic now);

/// All that is measured about the ingestion of a cluster.
struct IngestionFigures {
    std::vector<SupervisorStatus> supervisors{};
    ByDataSource<StreamFigures> streams{};
    std::optional<ByDataSource<ActiveTasks>> tasks{};
    ByDataSource<BatchFigures> batch{};
};

std::vector<DataSourceStatus> data_source_statuses(const cluster::DruidView& druid,
                                                   const IngestionFigures& figures, WallTime now);

/// Its line after name and state: `last success 31 h ago; 3 failed since: "Max parse exceptions"`.
std::string describe(const DataSourceStatus& status, WallTime now);

/// For "Not watched: ...": the limits whose figure is not known.
Gaps unwatched_limits(std::span<const DataSourceStatus> statuses);

}  // namespace druidwatch::analysis
