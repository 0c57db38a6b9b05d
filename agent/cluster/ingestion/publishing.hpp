#pragma once

#include <map>

#include "cluster/ingestion/supervisor_answers.hpp"

namespace druidwatch::cluster {

/// Follows whether the tasks of one supervisor publish the rows that they read. The lag does not
/// show that, because it counts a row as soon as a task has read it.
///
/// The oldest unpublished rows are at the offsets where the oldest task has started. If a new task
/// starts at the same offsets, the task before it has failed.
class Publishing {
  public:
    /// Call it with each report of a supervisor that is not suspended.
    void take(const SupervisorReport& report);
    /// For an alert from before the agent's start: it goes on until rows are published.
    void assume_failure() { is_failure_assumed_ = true; }

    bool fails() const;
    /// The last task that has read the oldest waiting rows in vain; else empty.
    std::string failed_task() const;

  private:
    /// The tasks that have started at the same offsets.
    struct Attempts {
        TaskGroup last;
        std::string failed_task{};
        int failures = 0;
        int failures_at_end = 0;  ///< of these, when the task was about to publish
        bool is_fault = false;

        void take(const TaskGroup& group, bool do_tasks_fail);
    };
    struct Partitions {
        Attempts current;
        /// Druid drops a failed task a moment before it kills the task's successor. A report in
        /// that moment looks like progress.
        Attempts before{};
    };

    std::map<std::string, Partitions> groups_;  ///< by their first partition
    bool is_failure_assumed_ = false;
};

}  // namespace druidwatch::cluster
