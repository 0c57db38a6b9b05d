#pragma once

#include <map>

#include "cluster/ingestion/task_answers.hpp"
#include "cluster/ingestion/task_report.hpp"
#include "cluster/ingestion/tasks_in_the_way.hpp"

namespace druidwatch::cluster {

/// Concludes from the Overlord's answers whether tasks wait for something that does not end.
///
/// The length of a wait proves nothing, because a backfill may hold a lock or a slot for hours. So
/// this class follows the counters of the tasks that are in the way.
class WaitingTasks {
  public:
    /// How long the tasks in the way must make no progress.
    static constexpr milliseconds stands_still_for = 3min;
    /// A task counts nothing while it merges and pushes its rows, and its report does not tell when
    /// that begins. So a large task may stand still for longer. This rate is far below usual ones.
    static constexpr std::int64_t rows_merged_per_second = 1000;
    /// A burst of tasks may fill the queue for a moment.
    static constexpr milliseconds queue_is_full_for = 1min;
    // These bound the reports after one list. Usually, the first report ends the search.
    static constexpr std::size_t most_locks_followed = 5;
    static constexpr std::size_t most_tasks_followed = 10;  ///< for one wait

    /// What other answers of the Overlord tell.
    struct Capacity {
        bool may_lack_slots = false;  ///< false if tasks run as pods
        bool has_full_worker = false;
        std::optional<std::size_t> queue_size{};
    };

    /// The data source with the most tasks in a full queue.
    struct FullQueue {
        std::size_t size = 0;
        TaskCounts largest;
        std::string oldest_task;  ///< of that data source; empty if it is not known
    };

    /// `is_room_free`: the workers could take any task now.
    void take(const PendingTasks& tasks, bool is_room_free, Monotonic asked);
    void take(const TaskList& list, const Capacity& capacity, Monotonic asked);
    void take(const TaskReport& report, Monotonic asked);

    /// The waits that the counters can judge. Request the reports of the tasks in the way after
    /// each list, until one of them `may_work`.
    const std::vector<Wait>& followed() const { return followed_; }
    /// Whether the task has moved since the previous list, or has no counters since the last one.
    bool may_work(const std::string& task) const;

    /// The waits in which no task in the way makes progress. That for a slot is first.
    std::vector<Wait> behind_hung_tasks() const;
    /// The wait if the slots are held by jobs that only wait for their own subtasks.
    const Wait* of_subtasks() const;
    const FullQueue* full_queue() const;
    /// The pending tasks that wait although the workers have room, and since when.
    const std::map<std::string, Monotonic>& beside_free_slots() const { return beside_free_slots_; }

  private:
    /// What each answer between two times has shown.
    template <class T>
    struct Lasting {
        T value;
        Monotonic since;
        Monotonic until;

        bool has_lasted(milliseconds time) const {
            return std::chrono::floor<milliseconds>(until - since) >= time;
        }
    };

    struct Progress {
        Lasting<TaskReport> counters;
        bool has_moved = false;  ///< between the reports after two lists in a row
    };

    void follow_waits(const TaskList& list, const Capacity& capacity);
    void follow_subtasks(const TaskList& list, const Capacity& capacity);
    void follow_queue(const TaskList& list, const Capacity& capacity);
    bool hangs(const ListedTask& task) const;

    Monotonic listed_{};
    Monotonic listed_before_{};
    std::string last_success_;  ///< the newest task of the last list that has succeeded
    std::vector<Wait> followed_;
    std::map<std::string, Progress> progress_;
    std::optional<Lasting<Wait>> of_subtasks_;
    std::optional<Lasting<FullQueue>> full_queue_;
    std::map<std::string, Monotonic> beside_free_slots_;
};

}  // namespace druidwatch::cluster
