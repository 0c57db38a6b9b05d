#include "cluster/ingestion/batch_tasks.hpp"

#include <algorithm>
#include <ranges>

namespace druidwatch::cluster {

using TaskState = ListedTask::State;

namespace {

/// Jobs that run once a day must add up.
constexpr milliseconds kept_for = 24h;
constexpr std::size_t most_kept = 1000;

using JobsByDataSource = std::map<std::string_view, std::set<std::string_view>>;

/// Six jobs have failed. A user's mistake concerns one data source, so only three of its jobs
/// count.
bool keep_failing(const JobsByDataSource& failed) {
    std::size_t count = 0;
    for (const auto& jobs : failed | std::views::values) count += std::min(jobs.size(), 3UZ);
    return count >= 6;
}

/// The other subtasks also succeed while deep storage takes nothing.
bool has_written_segments(const ListedTask& task) {
    const bool is_early_phase = task.type.starts_with("partial_") && !task.type.ends_with("_merge");
    return !is_early_phase && task.type != "query_worker";
}

}  // namespace

void BatchTasks::take(const TaskList& list,
                      const std::function<bool(const std::string&)>& has_segments, Monotonic now) {
    const auto before = std::exchange(ended_, {});
    for (const auto& task : list.tasks) {
        if (!task.has_ended() || !task.brings_rows()) continue;
        ended_.insert(task.id);
        if (before.contains(task.id)) continue;
        if (task.state == TaskState::succeeded && has_written_segments(task))
            note_success(task, now);
        // A first task that fails shows nothing: its user may still be writing the spec.
        if (task.state == TaskState::failed &&
            (has_segments(task.data_source) || have_succeeded_.contains(task.data_source)))
            note_failure(task, now);
    }
    forget_old(has_segments, now);
}

void BatchTasks::note_success(const ListedTask& task, Monotonic now) {
    const auto its_worker = workers_.extract(task.worker);
    // An empty name may stand for the same worker.
    for (auto& [name, other] : workers_) other.do_other_workers_succeed |= !task.worker.empty();
    if (task.is_subtask()) return;
    if (its_worker) {
        for (const auto& one : its_worker.mapped().failed)
            failing_by_themselves_.insert(one.task.data_source);
    }
    failing_by_themselves_.erase(task.data_source);
    have_succeeded_[task.data_source] = now;
    failed_jobs_.clear();
}

void BatchTasks::note_failure(const ListedTask& task, Monotonic now) {
    workers_[task.worker].failed.push_back({task, now});
    if (const auto known = have_succeeded_.find(task.data_source); known != have_succeeded_.end())
        known->second = now;
    // Druid repeats a subtask, so its job may still succeed.
    if (!task.is_subtask()) failed_jobs_.push_back({task, now});
}

void BatchTasks::forget_old(const std::function<bool(const std::string&)>& has_segments,
                            Monotonic now) {
    const auto shorten = [&](FailedTasks& tasks) {
        std::erase_if(tasks, [&](const FailedTask& one) { return now - one.seen > kept_for; });
        if (tasks.size() > most_kept) tasks.erase(tasks.begin(), tasks.end() - most_kept);
    };
    shorten(failed_jobs_);
    for (auto& [name, worker] : workers_) shorten(worker.failed);
    std::erase_if(workers_, [](const auto& one) { return one.second.failed.empty(); });
    // The next run of a daily job may end more than a day after the last one.
    std::erase_if(have_succeeded_,
                  [&](const auto& one) { return now - one.second > 2 * kept_for; });
    std::erase_if(failing_by_themselves_, std::not_fn(has_segments));
}

std::optional<BatchTasks::Trouble> BatchTasks::trouble_among(const FailedTasks& tasks,
                                                             Monotonic now) const {
    std::vector<const FailedTask*> counted;
    JobsByDataSource jobs;
    std::set<std::string_view> workers;
    for (const auto& one : tasks) {
        if (failing_by_themselves_.contains(one.task.data_source)) continue;
        counted.push_back(&one);
        jobs[one.task.data_source].insert(one.task.job);
        workers.insert(one.task.worker);
    }
    if (!keep_failing(jobs)) return {};
    const auto& last = *counted.back();
    if (last.seen - counted.front()->seen < fails_for || now - last.seen > failure_lasts) return {};
    Trouble trouble{.worker = workers.size() == 1 ? last.task.worker : "",
                    .failed = counted.size(),
                    .last = last.task};
    for (const auto name : jobs | std::views::keys) trouble.data_sources.emplace_back(name);
    return trouble;
}

std::vector<BatchTasks::Trouble> BatchTasks::troubles(Monotonic now) const {
    if (auto of_cluster = trouble_among(failed_jobs_, now)) return {*std::move(of_cluster)};
    std::vector<Trouble> all;
    for (const auto& [name, worker] : workers_) {
        if (name.empty() || !worker.do_other_workers_succeed) continue;
        if (auto trouble = trouble_among(worker.failed, now)) {
            trouble->do_other_workers_succeed = true;
            all.push_back(*std::move(trouble));
        }
    }
    return all;
}

}  // namespace druidwatch::cluster
