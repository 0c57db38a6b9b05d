#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

/// A batch task that runs or has ended.
struct ListedTask {
    enum class State { runs, succeeded, failed };

    std::string id;
    std::string job;  ///< the id of the parallel task that has started it; else its own id
    std::string data_source;
    std::string type;
    State state = State::runs;
    std::string worker{};  ///< host:port; empty if it is not known, or if the task is a pod
    std::optional<milliseconds> duration{};  ///< nullopt if it runs, or the Overlord has ended it
    WallTime created{};                      ///< by the Overlord's clock
    std::string error{};

    bool operator==(const ListedTask&) const = default;
};
BOOST_DESCRIBE_ENUM(ListedTask::State, runs, succeeded, failed)
BOOST_DESCRIBE_STRUCT(ListedTask, (),
                      (id, job, data_source, type, state, worker, duration, created, error))

struct TaskList {
    std::vector<ListedTask> tasks{};  ///< the oldest first
    bool is_known = true;             ///< false if the Overlord offers no such list

    bool operator==(const TaskList&) const = default;
};
BOOST_DESCRIBE_STRUCT(TaskList, (), (tasks, is_known))
std::string describe(const TaskList& list);

/// Reads `tasks?max=50`. Leaves out the tasks that wait, those of streams, and those that write no
/// segment. `worker` is still the task's own address: see `WorkerNames`.
///
///     [{"id":"index_events_eoin","groupId":"index_events_eoin","type":"index","dataSource":"events",
///       "createdTime":"2027-01-04T16:57:49.043Z","statusCode":"FAILED","runnerStatusCode":"NONE",
///       "duration":95,"location":{"host":"w1","port":8100,"tlsPort":-1},"errorMsg":"..."}]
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
