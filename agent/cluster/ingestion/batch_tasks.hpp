#pragma once

#include <functional>
#include <map>
#include <set>

#include "cluster/ingestion/task_list.hpp"

namespace druidwatch::cluster {

/// Concludes from the Overlord's lists whether the batch jobs of several data sources keep failing:
/// in the whole cluster, or on one worker while other workers succeed.
///
/// Druid does not tell a bad task from a bad worker. But a user's mistake concerns few tasks or one
/// data source, and other tasks succeed beside it.
class BatchTasks {
  public:
    /// All tasks of a worker fail together when it restarts. So failures must go on for this time.
    static constexpr milliseconds fails_for = 1min;
    /// Without further tasks, nothing shows a repair. So failures count only for this time after
    /// the last of them.
    static constexpr milliseconds failure_lasts = 1h;

    struct Trouble {
        std::string worker;  ///< empty: the tasks are of several workers, or pods
        bool do_other_workers_succeed = false;
        std::vector<std::string> data_sources{};
        std::size_t failed = 0;
        ListedTask last{};
    };

    void take(const TaskList& list, const std::function<bool(const std::string&)>& has_segments,
              Monotonic now);

    /// That of the whole cluster, or else those of single workers.
    std::vector<Trouble> troubles(Monotonic now) const;

  private:
    struct FailedTask {
        ListedTask task;
        Monotonic seen;  ///< when a list first had the failure
    };
    using FailedTasks = std::vector<FailedTask>;  ///< the oldest first

    struct Worker {
        FailedTasks failed;                     ///< since its last success; also subtasks
        bool do_other_workers_succeed = false;  ///< since the first of these
    };

    void note_success(const ListedTask& task, Monotonic now);
    void note_failure(const ListedTask& task, Monotonic now);
    void forget_old(const std::function<bool(const std::string&)>& has_segments, Monotonic now);
    std::optional<Trouble> trouble_among(const FailedTasks& tasks, Monotonic now) const;

    std::set<std::string> ended_;            ///< the ids in the last list
    FailedTasks failed_jobs_;                ///< since the last job has succeeded
    std::map<std::string, Worker> workers_;  ///< those with failures; pods have an empty name
    // Names of data sources.
    std::map<std::string, Monotonic> have_succeeded_;  ///< with the time of their last task
    /// Their last task has failed on a worker that has then run another job well.
    std::set<std::string> failing_by_themselves_;
};

}  // namespace druidwatch::cluster
