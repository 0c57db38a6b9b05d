#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/cluster_view.hpp"

// What the agent has measured about ingestion. A figure that is not known is absent, and never 0.
namespace druidwatch::analysis {

/// How far the tasks of a stream are behind its end.
struct Lag {
    enum class Trend { steady, growing, shrinking };  ///< by the number of rows

    /// Druid reads the offsets so often. A smaller lag has no trend.
    static constexpr milliseconds usual = 30s;

    milliseconds time{};       ///< for how long the oldest unread row has been in the stream
    bool is_at_least = false;  ///< that row is older than the agent's first sample
    std::optional<std::int64_t> rows{};  ///< Kinesis does not tell them
    Trend trend = Trend::steady;
    std::optional<milliseconds> gone_in{};  ///< if it shrinks
};
BOOST_DESCRIBE_ENUM(Lag::Trend, steady, growing, shrinking)

/// "lag 2 s", or "lag at least 27 min (3,162 rows), growing".
std::string describe(const Lag& lag);

/// The rows that the tasks of a stream have read since the agent's start.
using RowCounts = cluster::RowCounts;

/// The streams of one data source together.
struct StreamFigures {
    std::optional<Lag> lag{};   ///< the largest one; a suspended supervisor has none
    bool falls_behind = false;  ///< it is more than 10 minutes late, and the lag keeps growing
    std::optional<RowCounts> rows{};
    std::optional<WallTime> last_arrival{};  ///< when a task last read rows; by the agent's clock
    std::string last_error{};                ///< of the supervisor or its tasks, if it is recent
};

/// The tasks of one data source that have not ended.
struct ActiveTasks {
    std::size_t running = 0;
    std::size_t waiting = 0;  ///< for a lock or a slot
    std::optional<milliseconds> oldest_wait{};
};

/// The batch jobs of one data source. Compactions and canceled tasks don't count.
struct BatchFigures {
    /// When the last job ended that has succeeded; by the agent's clock.
    std::optional<WallTime> last_arrival{};
    std::size_t failed_since = 0;
    std::string last_error{};  ///< of these
};

template <class Figures>
using ByDataSource = std::map<std::string, Figures, std::less<>>;

ByDataSource<StreamFigures> stream_figures(const cluster::ClusterView& view, Monotonic now);
/// nullopt if no leading Overlord lists its tasks.
std::optional<ByDataSource<ActiveTasks>> active_tasks(const cluster::ClusterView& view,
                                                      Monotonic now);
ByDataSource<BatchFigures> batch_figures(const cluster::ClusterView& view, Monotonic now);

/// The names are public: the API and the metrics have them.
BOOST_DEFINE_ENUM_CLASS(WorkerState, enabled, disabled, blacklisted, unreachable, lost)

/// A MiddleManager or an Indexer, as the leading Overlord tells it. The agent sends it nothing.
struct WorkerStatus {
    std::string node;  ///< host:port
    WorkerState state = WorkerState::enabled;
    std::size_t slots = 0;
    std::size_t used_slots = 0;  ///< of a lost worker: when it was last listed
};

/// Ordered by `node`. Empty if no Overlord leads, or if tasks run as pods.
std::vector<WorkerStatus> worker_statuses(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::analysis
