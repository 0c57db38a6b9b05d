#pragma once

#include "cluster/ingestion/task_list.hpp"

namespace druidwatch::cluster {

// What the leading Overlord answers about batch jobs that are not in its list of the newest tasks.

/// Whether the task is a whole job that ingests rows. Only its success publishes them.
inline bool is_ingestion_job(const ListedTask& task) {
    return task.brings_rows() && !task.is_subtask();
}

struct JobStatus {
    std::string id{};
    std::optional<ListedTask> job{};  ///< nullopt if Druid no longer has it, or refuses the agent

    bool operator==(const JobStatus&) const = default;
};
BOOST_DESCRIBE_STRUCT(JobStatus, (), (id, job))
std::string describe(const JobStatus& status);

/// Reads `task/ID/status`. The caller sets `id`, because Druid's errors lack it.
///
///     {"task":"index_events_eoin","status":{"id":"index_events_eoin","statusCode":"SUCCESS"}}
Result<JobStatus> parse_job_status(int status, std::string_view body);

/// What the newest ended tasks of one data source tell about its jobs.
struct JobHistory {
    static constexpr std::size_t most_failures = 100;

    std::string data_source{};
    /// The success that has ended last, and the newest failures after it.
    std::vector<ListedTask> jobs{};
    /// The answer had as many tasks as the agent has asked for, and no job has succeeded in it.
    bool may_hide_success = false;
    bool is_refused = false;  ///< the agent has no READ on the data source

    bool operator==(const JobHistory&) const = default;
};
BOOST_DESCRIBE_STRUCT(JobHistory, (), (data_source, jobs, may_hide_success, is_refused))
std::string describe(const JobHistory& history);

/// Reads `tasks?state=complete&datasource=NAME&max=ASKED_FOR`, which begins with the newest task.
/// The caller sets `data_source`.
Result<JobHistory> parse_job_history(int status, std::string_view body, std::size_t asked_for);

/// The earliest time at which the task can have ended, by the Overlord's clock. Druid keeps no
/// time of the end, and a duration lacks the wait for a lock or a slot.
inline WallTime earliest_end(const ListedTask& task) {
    return task.created + task.duration.value_or(0ms);
}

}  // namespace druidwatch::cluster
