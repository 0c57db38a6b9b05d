#pragma once

#include "cluster/ingestion/task_list.hpp"

// Which tasks are in the way of those that wait, by one list of tasks.
//
// A job with subtasks is represented by those that run, because they do its work. The tasks of
// streams are left out: they always run, and others replace them when they end.
namespace druidwatch::cluster {

struct Wait {
    ListedTask task;
    std::vector<ListedTask> in_its_way;  ///< they run; the oldest first, and never empty
};

/// The oldest task that waits for a slot, with all tasks that work.
std::optional<Wait> wait_for_slot(const TaskList& list);

/// The oldest subtask that waits for a slot, with the jobs that run. nullopt unless each of these
/// jobs only waits for its own subtasks.
std::optional<Wait> wait_of_subtasks(const TaskList& list);

/// For each data source, the oldest task that waits for a lock. The longest wait is first.
///
/// Druid does not tell for which lock a task waits. But a lock belongs to one data source, and
/// older tasks get theirs first (TaskQueue.java). So the older jobs of that data source are in the
/// way, or all its jobs if none is older.
std::vector<Wait> waits_for_locks(const TaskList& list);

}  // namespace druidwatch::cluster
