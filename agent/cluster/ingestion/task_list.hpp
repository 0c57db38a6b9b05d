#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>
#include <boost/json/fwd.hpp>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

/// A task, as the Overlord tells it.
struct ListedTask {
    /// Druid's names for the last two are WAITING and PENDING.
    enum class State { runs, succeeded, failed, canceled, waits_for_lock, waits_for_slot };

    std::string id;
    std::string job;  ///< of a subtask: the id of the task that has started it; else its own id
    std::string data_source;
    std::string type;
    State state = State::runs;
    std::string worker{};  ///< host:port; empty if it is not known, or if the task is a pod
    std::optional<milliseconds> duration{};  ///< nullopt if it runs, or the Overlord has ended it
    WallTime created{};                      ///< by the Overlord's clock
    std::string error{};
    bool is_subtask_of_compaction = false;

    bool waits() const { return state == State::waits_for_lock || state == State::waits_for_slot; }
    bool has_ended() const { return state != State::runs && !waits(); }
    /// Whether a parallel task or the controller of a SQL job has started it.
    bool is_subtask() const;
    /// Whether it is a batch job that ingests rows, or a subtask of one. Compactions, tasks that
    /// delete or move segments, queries and the tasks of streams are not.
    bool brings_rows() const;

    bool operator==(const ListedTask&) const = default;
};
BOOST_DESCRIBE_ENUM(ListedTask::State, runs, succeeded, failed, canceled, waits_for_lock,
                    waits_for_slot)
BOOST_DESCRIBE_STRUCT(ListedTask, (),
                      (id, job, data_source, type, state, worker, duration, created, error,
                       is_subtask_of_compaction))

/// Reads an entry of the list of tasks, or the field `status` of `task/ID/status`. nullopt if it
/// has no known state. `worker` is still the task's own address: see `WorkerNames`.
///
///     {"id":"index_events_eoin","groupId":"index_events_eoin","type":"index","dataSource":"events",
///      "createdTime":"2027-01-04T16:57:49.043Z","statusCode":"FAILED","runnerStatusCode":"NONE",
///      "duration":95,"location":{"host":"w1","port":8100,"tlsPort":-1},"errorMsg":"..."}
std::optional<ListedTask> read_task(const boost::json::value& status);

/// All tasks of one data source that have not ended, also those of streams.
struct TaskCounts {
    std::string data_source;
    std::size_t running = 0;
    std::size_t waiting = 0;

    bool operator==(const TaskCounts&) const = default;
};
BOOST_DESCRIBE_STRUCT(TaskCounts, (), (data_source, running, waiting))

struct TaskList {
    /// Bounds the memory and the recording. It applies to each of: the jobs that run, the subtasks
    /// that run, and the tasks that wait.
    static constexpr std::size_t most_kept = 200;

    /// The oldest first. It has the tasks that run or have ended, except those of streams. Of the
    /// tasks that wait in one state, it has the oldest of each data source and the oldest subtask
    /// of each job.
    std::vector<ListedTask> tasks{};
    bool is_known = true;              ///< false if the Overlord offers no such list
    std::vector<TaskCounts> counts{};  ///< ordered by data source
    bool has_all_running = true;       ///< false if `most_kept` has cut them

    bool operator==(const TaskList&) const = default;
};
BOOST_DESCRIBE_STRUCT(TaskList, (), (tasks, is_known, counts, has_all_running))
std::string describe(const TaskList& list);

/// Reads `tasks?max=50`, which is an array of what `read_task` reads.
Result<TaskList> parse_task_list(int status, std::string_view body);

/// Finds the worker of each task. A peon has a port of its own, and a task that fails while its
/// worker starts it, as with a full disk, has no address at all.
class WorkerNames {
  public:
    /// Reads `workers`:
    ///
    ///     [{"worker":{"host":"w1:8091"},"lastCompletedTaskTime":"2027-01-04T16:59:35.965Z"}]
    void take_workers(std::string_view body);
    void put_into(TaskList& list);

  private:
    struct Worker {
        std::string name;
        WallTime last_end;  ///< of a task, by the Overlord's clock
    };

    /// Empty unless exactly one worker fits.
    std::string only_worker(auto fits) const;

    std::vector<Worker> workers_;
    std::string failed_to_start_;  ///< the last worker at which a task without an address has ended
};

}  // namespace druidwatch::cluster
