#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "base/result.hpp"
#include "base/shared_list.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

inline constexpr std::string_view supervisors_path = "/druid/indexer/v1/supervisor";

/// The supervisors of the leading Overlord. Those for compaction are left out.
struct SupervisorList {
    /// With an authorizer, Druid lists only the supervisors of data sources on which the user has
    /// WRITE (SupervisorResource.java).
    SharedList<std::string> ids;
    /// Names that may be further supervisors. `status` tells that with only READ.
    SharedList<std::string> guesses{};
    bool is_refused = false;

    bool operator==(const SupervisorList&) const = default;
};
BOOST_DESCRIBE_STRUCT(SupervisorList, (), (ids, guesses, is_refused))
std::string describe(const SupervisorList& list);

/// Reads the list:
///
///     ["clicks","views"]
Result<SupervisorList> parse_supervisor_list(int status, std::string_view body);

/// Druid reads the offsets of the tasks, and then the end of the stream. It does that every 30 s,
/// or every minute. If the end is older than this, the stream has not answered the supervisor.
inline constexpr milliseconds offsets_are_old_after = 70s;

/// How far the tasks have read one partition of Kafka, or one shard of Kinesis.
struct PartitionReport {
    std::string name;
    std::string position;   ///< a number, which has 56 digits in Kinesis; empty if it is not known
    std::int64_t lag = 0;   ///< in offsets for Kafka, in milliseconds for Kinesis
    bool has_task = false;  ///< a task runs, and tells its position

    bool operator==(const PartitionReport&) const = default;
};
BOOST_DESCRIBE_STRUCT(PartitionReport, (), (name, position, lag, has_task))

/// The replicas of the oldest task that reads or publishes some partitions.
struct TaskGroup {
    std::string partition{};  ///< the first one
    std::int64_t start = 0;   ///< a checksum of the offsets at which the tasks have started
    std::vector<std::string> tasks{};
    bool has_read = false;
    bool is_at_end = false;  ///< it publishes, or will do so in seconds

    bool operator==(const TaskGroup&) const = default;
};
BOOST_DESCRIBE_STRUCT(TaskGroup, (), (partition, start, tasks, has_read, is_at_end))

/// Orders numbers of any length: "9" is before "10".
bool is_before(std::string_view number, std::string_view other);

/// What the agent keeps of the `status` of one supervisor. Both ages are by the Overlord's clock
/// alone, so a wrong clock does not change them.
struct SupervisorReport {
    enum class Kind {
        stream,
        other,       ///< the agent does not understand this kind of supervisor
        hidden,      ///< the agent's user has no READ on its data source
        absent,      ///< the Overlord does not have it
        terminated,  ///< the same, and its history shows that somebody wanted that
        completed,   ///< it has read its bounded range, as a backfill does since Druid 38
    };

    std::string id;
    Kind kind = Kind::stream;
    std::string data_source{};
    std::string state{};  ///< Druid's `detailedState`
    bool is_suspended = false;
    bool is_running = false;  ///< by Druid's state, which says so in most stops, too
    std::optional<milliseconds> offsets_age{};  ///< nullopt: it has not read the stream's offsets
    std::vector<PartitionReport> partitions{};  ///< ordered by `is_before`
    std::string error{};                        ///< the newest one, which may be days old
    milliseconds error_age{};
    bool may_lag_be_old = false;    ///< although `offsets_age` is 0
    bool do_tasks_fail = false;     ///< Druid says so from three failures until three successes
    bool is_state_unknown = false;  ///< to the agent
    std::vector<TaskGroup> groups{};
    std::optional<std::string> task_error{};  ///< see `error_of_task`; nullopt if it was not asked
    std::optional<bool> is_bounded{};         ///< see `has_bounds`; nullopt if it was not asked

    bool is_of_kinesis() const { return may_lag_be_old; }
    bool operator==(const SupervisorReport&) const = default;
};
BOOST_DESCRIBE_ENUM(SupervisorReport::Kind, stream, other, hidden, absent, terminated, completed)
BOOST_DESCRIBE_STRUCT(SupervisorReport, (),
                      (id, kind, data_source, state, is_suspended, is_running, offsets_age,
                       partitions, error, error_age, may_lag_be_old, do_tasks_fail,
                       is_state_unknown, groups, task_error, is_bounded))
std::string describe(const SupervisorReport& report);

/// Each answer is about another supervisor. `IngestionState` finds out what is new.
inline bool same_meaning(const SupervisorReport&, const SupervisorReport&) { return true; }

/// Reads `supervisor/ID/status`. The caller sets `id`. Of Kafka:
///
///     {"generationTime":"2026-12-30T15:08:41.934Z","payload":{"dataSource":"clicks",
///      "activeTasks":[{"id":"...","startingOffsets":{"0":66},"currentOffsets":{"0":78}}],
///      "publishingTasks":[],"latestOffsets":{"0":80},"minimumLag":{"0":2},
///      "offsetsLastUpdated":"2026-12-30T15:08:37.958Z","suspended":false,"state":"RUNNING",
///      "detailedState":"RUNNING","recentErrors":[{"timestamp":"...","message":"..."}]}}
///
/// Kinesis has `minimumLagMillis` in place of the three fields about offsets
/// (KinesisSupervisorReportPayload.java).
Result<SupervisorReport> parse_supervisor_report(int status, std::string_view body);

/// Reads `supervisor/ID`. True if the supervisor reads only up to fixed offsets, as a backfill does
/// since Druid 38. Its status does not show that.
///
///     {"type":"kafka","spec":{"ioConfig":{"boundedStreamConfig":{"endSequenceNumbers":{"0":80}}}}}
bool has_bounds(std::string_view spec);

/// Reads `supervisor/ID/history`. True if its first entry, the newest one, ends the supervisor:
///
///     [{"spec":{"type":"NoopSupervisorSpec","dataSources":["clicks"],"type":"noop"}}, ...]
bool was_terminated(int status, std::string_view body);

}  // namespace druidwatch::cluster
