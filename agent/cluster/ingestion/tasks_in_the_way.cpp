#include "cluster/ingestion/tasks_in_the_way.hpp"

#include <algorithm>
#include <ranges>
#include <set>

namespace druidwatch::cluster {

using TaskState = ListedTask::State;

namespace {

/// Empty if the list lacks some tasks that run, because any of these may be in the way.
std::vector<ListedTask> running_tasks(const TaskList& list, auto is_wanted) {
    std::vector<ListedTask> tasks;
    for (const auto& task : list.tasks) {
        if (list.has_all_running && task.state == TaskState::runs && is_wanted(task))
            tasks.push_back(task);
    }
    return tasks;
}

std::vector<ListedTask> running_jobs(const TaskList& list) {
    return running_tasks(list, [](const ListedTask& task) { return !task.is_subtask(); });
}

/// The tasks that run, and do not only wait for subtasks.
std::vector<ListedTask> working_tasks(const TaskList& list) {
    std::set<std::string_view> with_subtask;
    std::set<std::string_view> with_waiting_subtask;
    for (const auto& task : list.tasks) {
        if (!task.is_subtask() || task.has_ended()) continue;
        with_subtask.insert(task.job);
        if (task.waits()) with_waiting_subtask.insert(task.job);
    }
    return running_tasks(list, [&](const ListedTask& task) {
        // A SQL job hands out work only when all its subtasks run (MSQWorkerTaskLauncher.java).
        if (task.type == "query_worker") return !with_waiting_subtask.contains(task.job);
        return !with_subtask.contains(task.id);
    });
}

std::set<std::string_view> holders_of_locks(const ListedTask& waiting,
                                            const std::vector<ListedTask>& jobs) {
    std::set<std::string_view> older;
    std::set<std::string_view> newer;
    for (const auto& job : jobs) {
        if (job.data_source == waiting.data_source)
            (job.created <= waiting.created ? older : newer).insert(job.id);
    }
    return older.empty() ? newer : older;
}

}  // namespace

std::optional<Wait> wait_for_slot(const TaskList& list) {
    const auto oldest =
        std::ranges::find(list.tasks, TaskState::waits_for_slot, &ListedTask::state);
    if (oldest == list.tasks.end()) return {};
    auto working = working_tasks(list);
    if (working.empty()) return {};
    return Wait{*oldest, std::move(working)};
}

std::optional<Wait> wait_of_subtasks(const TaskList& list) {
    const auto oldest = std::ranges::find_if(list.tasks, [](const ListedTask& task) {
        return task.state == TaskState::waits_for_slot && task.is_subtask();
    });
    if (oldest == list.tasks.end() || !working_tasks(list).empty()) return {};
    auto jobs = running_jobs(list);
    if (jobs.empty()) return {};
    return Wait{*oldest, std::move(jobs)};
}

std::vector<Wait> waits_for_locks(const TaskList& list) {
    const auto waits_for_lock = [](const ListedTask& task) {
        return task.state == TaskState::waits_for_lock && !task.is_subtask();
    };
    if (std::ranges::none_of(list.tasks, waits_for_lock)) return {};
    const auto jobs = running_jobs(list);
    const auto working = working_tasks(list);
    std::vector<Wait> waits;
    for (const auto& task : list.tasks | std::views::filter(waits_for_lock)) {
        const auto holders = holders_of_locks(task, jobs);
        std::vector<ListedTask> in_its_way;
        std::ranges::copy_if(working, std::back_inserter(in_its_way),
                             [&](const ListedTask& one) { return holders.contains(one.job); });
        if (!in_its_way.empty()) waits.push_back({task, std::move(in_its_way)});
    }
    return waits;
}

}  // namespace druidwatch::cluster
