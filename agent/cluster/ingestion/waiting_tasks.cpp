#include "cluster/ingestion/waiting_tasks.hpp"

#include <algorithm>
#include <ranges>

namespace druidwatch::cluster {

using Phase = TaskReport::Phase;
using TaskState = ListedTask::State;

namespace {

/// Longer than the time between two lists, which is at most 10 minutes by default.
constexpr milliseconds report_counts_for = 15min;
/// SQL jobs give up after ten minutes. The next ones get their slots, and need some seconds until
/// they submit their subtasks. That is still the same wait.
constexpr milliseconds next_jobs_wait_within = 1min;

std::size_t total_of(const TaskCounts& counts) { return counts.running + counts.waiting; }

std::string newest_success(const TaskList& list) {
    const auto newest_first = list.tasks | std::views::reverse;
    const auto task = std::ranges::find(newest_first, TaskState::succeeded, &ListedTask::state);
    return task == newest_first.end() ? "" : task->id;
}

}  // namespace

void WaitingTasks::take(const PendingTasks& tasks, bool is_room_free, Monotonic asked) {
    const auto before = std::exchange(beside_free_slots_, {});
    if (!is_room_free) return;
    for (const auto& id : tasks.oldest)
        beside_free_slots_[id] = before.contains(id) ? before.at(id) : asked;
}

void WaitingTasks::take(const TaskList& list, const Capacity& capacity, Monotonic asked) {
    listed_before_ = std::exchange(listed_, asked);
    follow_waits(list, capacity);
    follow_subtasks(list, capacity);
    follow_queue(list, capacity);
}

void WaitingTasks::follow_waits(const TaskList& list, const Capacity& capacity) {
    const auto lacks_counters = [](const Wait& wait) {
        return !std::ranges::all_of(wait.in_its_way, has_counters, &ListedTask::type);
    };
    followed_ = waits_for_locks(list);
    std::erase_if(followed_, lacks_counters);
    if (followed_.size() > most_locks_followed) followed_.resize(most_locks_followed);
    if (auto wait = wait_for_slot(list); wait && capacity.may_lack_slots && !lacks_counters(*wait))
        followed_.insert(followed_.begin(), *std::move(wait));
    // If the newest tasks all hang, then no other task has got a slot since they began.
    for (auto& [task, in_its_way] : followed_) {
        if (in_its_way.size() > most_tasks_followed)
            in_its_way.erase(in_its_way.begin(), in_its_way.end() - most_tasks_followed);
    }
    const bool does_any_wait = std::ranges::any_of(list.tasks, &ListedTask::waits);
    std::erase_if(progress_, [&](const auto& one) {
        return !does_any_wait || listed_ - one.second.counters.until > report_counts_for;
    });
}

void WaitingTasks::follow_subtasks(const TaskList& list, const Capacity& capacity) {
    // A list may be from the moment between two subtasks. A success shows that they get slots.
    const auto success = newest_success(list);
    if (std::exchange(last_success_, success) != success && !success.empty()) of_subtasks_.reset();
    if (auto wait = wait_of_subtasks(list); wait && capacity.has_full_worker) {
        of_subtasks_ = {*std::move(wait), of_subtasks_ ? of_subtasks_->since : listed_, listed_};
    } else if (of_subtasks_ && listed_ - of_subtasks_->until > next_jobs_wait_within) {
        of_subtasks_.reset();
    }
}

void WaitingTasks::follow_queue(const TaskList& list, const Capacity& capacity) {
    std::size_t tasks = 0;
    for (const auto& counts : list.counts) tasks += total_of(counts);
    if (tasks == 0 || !capacity.queue_size || tasks < *capacity.queue_size) {
        full_queue_.reset();
        return;
    }
    const auto& largest = *std::ranges::max_element(list.counts, {}, total_of);
    const auto oldest = std::ranges::find_if(list.tasks, [&](const ListedTask& task) {
        return task.data_source == largest.data_source && !task.has_ended();
    });
    FullQueue queue{*capacity.queue_size, largest, oldest == list.tasks.end() ? "" : oldest->id};
    full_queue_ = {std::move(queue), full_queue_ ? full_queue_->since : listed_, listed_};
}

void WaitingTasks::take(const TaskReport& report, Monotonic asked) {
    // Druid has no report while it misses the task's worker. That says nothing about the task.
    if (report.phase == Phase::unknown) return;
    if (report.phase == Phase::has_read_all) {
        progress_.erase(report.id);
        return;
    }
    auto& [counters, has_moved] =
        progress_.try_emplace(report.id, Progress{{report, asked, asked}}).first->second;
    has_moved = counters.value != report && counters.until >= listed_before_;
    counters = {report, counters.value == report ? counters.since : asked, asked};
}

bool WaitingTasks::may_work(const std::string& task) const {
    const auto known = progress_.find(task);
    return known == progress_.end() || known->second.counters.until < listed_ ||
           known->second.has_moved;
}

bool WaitingTasks::hangs(const ListedTask& task) const {
    const auto known = progress_.find(task.id);
    if (known == progress_.end()) return false;
    const auto& counters = known->second.counters;
    const auto rows = counters.value.phase == Phase::builds_segments ? counters.value.rows_kept : 0;
    const milliseconds merging = seconds(rows / rows_merged_per_second);
    return counters.has_lasted(std::max(stands_still_for, merging));
}

std::vector<Wait> WaitingTasks::behind_hung_tasks() const {
    std::vector<Wait> waits;
    for (const auto& wait : followed_) {
        if (std::ranges::all_of(wait.in_its_way, [&](const auto& task) { return hangs(task); }))
            waits.push_back(wait);
    }
    return waits;
}

const Wait* WaitingTasks::of_subtasks() const {
    return of_subtasks_ && of_subtasks_->has_lasted(stands_still_for) ? &of_subtasks_->value
                                                                      : nullptr;
}

const WaitingTasks::FullQueue* WaitingTasks::full_queue() const {
    return full_queue_ && full_queue_->has_lasted(queue_is_full_for) ? &full_queue_->value
                                                                     : nullptr;
}

}  // namespace druidwatch::cluster
