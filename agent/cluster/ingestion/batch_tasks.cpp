#include "cluster/ingestion/batch_tasks.hpp"

#include <algorithm>
#include <ranges>

namespace druidwatch::cluster {

using TaskState = ListedTask::State;

namespace {

// A failed job has one point. Trouble needs six points, and a data source gives at most three. So
// three jobs of two data sources are enough, or one job of six. A task that hangs keeps its slot,
// so it has all points of its data source.
constexpr std::size_t points_of_trouble = 6;
constexpr std::size_t points_of_data_source = 3;

/// Jobs that run once a day must add up.
constexpr milliseconds kept_for = 24h;
constexpr std::size_t most_kept = 1000;
constexpr std::size_t durations_kept = 20;

/// Leaves out the longest quarter. A task that has hung and then succeeded must not hide the next.
milliseconds usual_time(std::vector<milliseconds> durations) {
    std::ranges::sort(durations, std::greater());
    return durations[durations.size() / 4];
}

}  // namespace

void BatchTasks::take(const TaskList& list,
                      const std::function<bool(const std::string&)>& has_segments, Monotonic now) {
    const auto before = std::exchange(known_, {});
    for (const auto& task : list.tasks) known_[task.id] = task.state;
    // A first task that fails shows nothing: its user may still be writing the spec.
    const auto has_worked = [&](const ListedTask& task) {
        return has_segments(task.data_source) || durations_.contains({task.data_source, task.type});
    };
    for (const auto& task : list.tasks) {
        const bool is_new = !before.contains(task.id) || before.at(task.id) != task.state;
        if (is_new && task.state == TaskState::succeeded) note_success(task);
        if (is_new && task.state == TaskState::failed && has_worked(task))
            note_unfinished(task, now);
    }
    for (const auto& task : list.tasks) {
        if (task.state == TaskState::runs && !before.contains(task.id)) note_unfinished(task, now);
    }

    std::erase_if(unfinished_, [&](const Unfinished& one) {
        if (one.task.state == TaskState::failed) return now - one.seen > kept_for;
        return !known_.contains(one.task.id) || known_.at(one.task.id) != TaskState::runs;
    });
    if (unfinished_.size() > most_kept)
        unfinished_.erase(unfinished_.begin(), unfinished_.end() - most_kept);
    for (auto& [task, began, seen, has_hung, is_after_all_successes] : unfinished_) {
        if (task.state != TaskState::runs) continue;
        seen = now;
        const auto known = durations_.find({task.data_source, task.type});
        // The time of a compaction depends on the interval that it happens to get.
        has_hung = known != durations_.end() && task.type != "compact" &&
                   now - began > std::max(hangs_after, 10 * usual_time(known->second));
    }
    if (durations_.size() > 10 * most_kept)
        std::erase_if(durations_, [&](const auto& one) { return !has_segments(one.first.first); });
    std::erase_if(failing_by_themselves_, std::not_fn(has_segments));
}

void BatchTasks::note_success(const ListedTask& task) {
    auto& durations = durations_[{task.data_source, task.type}];
    durations.push_back(task.duration.value_or(0ms));
    if (durations.size() > durations_kept) durations.erase(durations.begin());
    for (auto& one : unfinished_) {
        one.is_after_all_successes = false;
        if (one.task.worker == task.worker && one.task.state == TaskState::failed)
            failing_by_themselves_.insert(one.task.data_source);
    }
    failing_by_themselves_.erase(task.data_source);
    std::erase_if(unfinished_,
                  [&](const Unfinished& one) { return one.task.worker == task.worker; });
}

void BatchTasks::note_unfinished(const ListedTask& task, Monotonic now) {
    const bool has_hung = std::ranges::any_of(
        unfinished_, [&](const Unfinished& one) { return one.task.id == task.id && one.has_hung; });
    unfinished_.push_back({task, now, now, has_hung});
}

std::optional<BatchTasks::Trouble> BatchTasks::trouble_among(auto is_concerned,
                                                             Monotonic now) const {
    Trouble trouble;
    std::map<std::string_view, std::set<std::string_view>> jobs;  // by data source
    std::set<std::string_view> with_hanging_task;
    std::set<std::string_view> workers;
    auto first = Monotonic::max();
    auto last = Monotonic::min();
    for (const auto& one : unfinished_ | std::views::filter(is_concerned)) {
        const auto& task = one.task;
        const bool has_failed = task.state == TaskState::failed;
        if ((!has_failed && !one.has_hung) || failing_by_themselves_.contains(task.data_source))
            continue;
        jobs[task.data_source].insert(task.job);
        if (one.has_hung) with_hanging_task.insert(task.data_source);
        workers.insert(task.worker);
        ++(has_failed ? trouble.failed : trouble.hanging);
        if (has_failed || trouble.last_task.empty())
            std::tie(trouble.last_task, trouble.error) = std::tie(task.id, task.error);
        first = std::min(first, one.began);
        last = std::max(last, one.seen);
    }
    std::size_t points = 0;
    for (const auto& [name, its_jobs] : jobs) {
        trouble.data_sources.emplace(name);
        points += with_hanging_task.contains(name)
                      ? points_of_data_source
                      : std::min(its_jobs.size(), points_of_data_source);
    }
    if (points < points_of_trouble || now - last > failure_lasts) return {};
    if (with_hanging_task.empty() && last - first < fails_for) return {};
    if (workers.size() == 1) trouble.worker = *workers.begin();
    return trouble;
}

std::vector<BatchTasks::Trouble> BatchTasks::troubles(Monotonic now) const {
    if (auto of_cluster = trouble_among(&Unfinished::is_after_all_successes, now))
        return {*std::move(of_cluster)};
    std::set<std::string_view> workers;
    for (const auto& one : unfinished_) {
        if (!one.task.worker.empty() && (one.has_hung || one.task.state == TaskState::failed))
            workers.insert(one.task.worker);
    }
    std::vector<Trouble> all;
    for (const auto worker : workers) {
        const auto is_there = [&](const Unfinished& one) { return one.task.worker == worker; };
        if (auto trouble = trouble_among(is_there, now)) all.push_back(*std::move(trouble));
    }
    return all;
}

}  // namespace druidwatch::cluster
