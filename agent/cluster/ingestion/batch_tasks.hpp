#pragma once

#include <functional>
#include <map>
#include <set>

#include "cluster/ingestion/task_list.hpp"

namespace druidwatch::cluster {

/// Concludes from the Overlord's lists whether the batch tasks of several data sources all fail or
/// hang: on one worker, or in the whole cluster.
///
/// Druid does not tell a bad task from a bad worker. But a user's mistake concerns few tasks or one
/// data source, and other tasks succeed beside it.
class BatchTasks {
  public:
    /// All tasks of a worker fail together when it restarts. So failures must go on for this time.
    static constexpr milliseconds fails_for = 1min;
    /// A task hangs after this time, and after ten times the usual time of its kind.
    static constexpr milliseconds hangs_after = 2min;
    /// Without further tasks, nothing shows a repair. So failures count only for this time after
    /// the last of them.
    static constexpr milliseconds failure_lasts = 1h;

    struct Trouble {
        std::string worker;  ///< empty: the tasks are of several workers, or pods
        std::set<std::string> data_sources{};
        std::size_t failed = 0;
        std::size_t hanging = 0;
        std::string last_task{};  ///< the last one that has failed; else the first one that hangs
        std::string error{};
    };

    void take(const TaskList& list, const std::function<bool(const std::string&)>& has_segments,
              Monotonic now);

    /// That of the whole cluster, or else those of single workers.
    std::vector<Trouble> troubles(Monotonic now) const;

  private:
    /// A task that runs or has failed, without a later success on its worker.
    struct Unfinished {
        ListedTask task;
        Monotonic began;  ///< when a list first had it
        Monotonic seen;   ///< when it last ran, or when a list first had its failure
        bool has_hung = false;
        bool is_after_all_successes = true;
    };

    void note_success(const ListedTask& task);
    void note_unfinished(const ListedTask& task, Monotonic now);
    std::optional<Trouble> trouble_among(auto is_concerned, Monotonic now) const;

    std::vector<Unfinished> unfinished_;              ///< the oldest first
    std::map<std::string, ListedTask::State> known_;  ///< the tasks of the last list
    /// By data source and type: how long the last successes took, the oldest first.
    std::map<std::pair<std::string, std::string>, std::vector<milliseconds>> durations_;
    /// Their last task has failed on a worker that has then run another task well.
    std::set<std::string> failing_by_themselves_;
};

}  // namespace druidwatch::cluster
