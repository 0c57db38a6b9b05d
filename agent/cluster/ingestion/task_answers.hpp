#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

// What the leading Overlord answers about tasks and workers.

/// The replicas of a streaming task have one availability group. The task
/// index_kafka_clicks_349d07cf2de2945_kppecaio has the group index_kafka_clicks_349d07cf2de2945.
std::string_view group_of_task(std::string_view task);
/// "clicks" for that group; empty if the group is not of a streaming task.
std::string_view supervisor_of_group(std::string_view group);

/// Reads the groups of the streaming tasks from `workers` or from `runningTasks`, and sorts them:
///
///     [{"availabilityGroups":["index_kafka_clicks_349d07cf2de2945"]}]
///     [{"id":"index_kafka_clicks_349d07cf2de2945_kppecaio"}]
std::vector<std::string> running_groups(std::string_view body);

/// Reads the error of this supervisor's newest task from `task/ID/status`, or from
/// `tasks?state=complete`. Empty if that task has not failed.
///
///     {"status":{"id":"index_kafka_clicks_349d_kppe","statusCode":"FAILED","errorMsg":"..."}}
///     [{"id":"index_kafka_clicks_349d_kppe","statusCode":"FAILED","errorMsg":"..."}]
std::string error_of_task(std::string_view body, std::string_view supervisor);

/// A worker to which a request of the Overlord has failed since its last answer.
struct FailedWorker {
    std::string name;
    milliseconds silent_for{};
    milliseconds failed_for{};  ///< until the newest request began, which may still succeed

    bool operator==(const FailedWorker&) const = default;
};
BOOST_DESCRIBE_STRUCT(FailedWorker, (), (name, silent_for, failed_for))

struct FailedWorkers {
    std::vector<FailedWorker> workers{};
    bool is_known = true;  ///< only the task runner httpRemote tells this

    bool operator==(const FailedWorkers&) const = default;
};
BOOST_DESCRIBE_STRUCT(FailedWorkers, (), (workers, is_known))
std::string describe(const FailedWorkers& failed);

/// Reads `workerSyncerDebugInfo`. The second line is of Druid 25:
///
///     {"w1:8091":{"millisSinceLastRequest":27021,"millisSinceLastSuccess":236551,
///                 "consecutiveFailedAttemptCount":7}}
///     {"w1:8091":{"notSyncedForSecs":27,"notSuccessfullySyncedFor":236,
///                 "consecutiveFailedAttemptCount":7}}
Result<FailedWorkers> parse_failed_workers(int status, std::string_view body);

/// The tasks that have their locks, and wait for a worker.
struct PendingTasks {
    static constexpr std::size_t most_kept = 20;

    std::vector<std::string> oldest{};
    bool is_known = true;  ///< false if the Overlord offers no such list

    bool operator==(const PendingTasks&) const = default;
};
BOOST_DESCRIBE_STRUCT(PendingTasks, (), (oldest, is_known))
std::string describe(const PendingTasks& tasks);

/// Reads `pendingTasksQueue`, which begins with the oldest task. If the Overlord does not offer
/// that path, the answer is of `pendingTasks`, which begins with the newest task.
///
///     ["index_parallel_events_pknbmhdi_2026-12-30T15:08:41.934Z"]
///     [{"id":"index_parallel_events_pknb","createdTime":"2026-12-30T15:08:41.934Z"}]
Result<PendingTasks> parse_pending_tasks(int status, std::string_view body);

/// Reads from the list of workers which types of tasks they run. Druid tells that since version 33.
///
///     [{"currCapacityUsedByTaskType":{"compact":2}}]
std::vector<std::string> running_types(std::string_view workers);

inline constexpr std::string_view worker_config_path = "/druid/indexer/v1/worker";

/// Reads whether the Overlord limits the slots for one of these types. Tasks of that type may then
/// wait although slots are free (TaskLimits.java).
///
///     {"selectStrategy":{"taskLimits":{"maxSlotCountByType":{"compact":2},"maxSlotRatioByType":{}}}}
bool limits_any_of(const std::vector<std::string>& types, std::string_view worker_config);

}  // namespace druidwatch::cluster
