#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "cluster/ingestion/task_answers.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

// Workers with their tasks.

namespace {

bool keeps_running(const Stop& stop, const Worker& worker) {
    return worker.answers && !stop.has(worker.node) && !stop.is_pod_unready(worker.node);
}

/// Whether the replica of this group is known to have read as far as the others. `tasks` are those
/// of its worker. A pod does not tell its task, so then all replicas must have.
bool is_in_step(const Stop& stop, const std::string& group, const std::vector<std::string>* tasks) {
    if (!stop.details.tasks_in_step || cluster::supervisor_of_group(group).empty()) return true;
    bool is_known = false;
    for (const auto& [task, has_read_as_far] : *stop.details.tasks_in_step) {
        if (cluster::group_of_task(task) != group ||
            (tasks && std::ranges::count(*tasks, task) == 0))
            continue;
        if (!has_read_as_far) return false;
        is_known = true;
    }
    return is_known;
}

std::string remedy_for_tasks(const Stop& stop, std::string_view what_ends) {
    return fmt::format(
        "Disable the worker ({}), and wait until {} have ended. Enable it again after the restart.",
        has_kind(stop.nodes, Kind::worker) ? "POST /druid/worker/v1/disable" : "kubectl cordon",
        what_ends);
}

/// Druid does not tell who has the files. But a worker has none of a job that began after its last
/// task had ended.
void judge_shuffle_files(Stop& stop) {
    if (!stop.details.jobs_error.empty())
        return stop.object(
            {.outcome = Outcome::unknown,
             .problem = "The list of tasks can't be read: " + stop.details.jobs_error + ".",
             .remedy = "Ask again.",
             .risk = Risk::tasks});
    if (!stop.details.hidden_jobs.empty())
        return stop.object(
            {.outcome = Outcome::unknown,
             .problem = fmt::format("The agent may not read these tasks, so it does not know "
                                    "whether they need shuffle files from this worker: {}.",
                                    analysis::enumerate_some(stop.details.hidden_jobs)),
             .remedy =
                 "Wait until they have ended, or give the agent's user READ on their data sources.",
             .risk = Risk::tasks});
    std::vector<std::string> jobs;
    for (const auto& job : stop.details.shuffling_jobs) {
        if (std::ranges::any_of(stop.details.workers, [&](const Worker& worker) {
                return stop.has(worker.node) && worker.last_task_ended >= job.created;
            }))
            jobs.push_back(job.id);
    }
    if (jobs.empty()) return;
    stop.object({Outcome::not_now,
                 fmt::format("These jobs may still need shuffle files from this worker: {}.",
                             analysis::enumerate_some(jobs)),
                 "The jobs could fail.", remedy_for_tasks(stop, "these jobs"), Risk::tasks});
}

}  // namespace

void judge_tasks(Stop& stop) {
    std::set<std::string> ending;
    std::set<std::string> staying;
    for (const auto& worker : stop.details.workers) {
        if (stop.has(worker.node))
            ending.insert(worker.task_groups.begin(), worker.task_groups.end());
        if (!keeps_running(stop, worker)) continue;
        for (const auto& group : worker.task_groups) {
            if (is_in_step(stop, group, &worker.tasks)) staying.insert(group);
        }
    }
    for (const auto& pod : stop.details.listed->pods) {
        if (pod.task_group.empty()) continue;
        if (stop.has(pod.name)) {
            ending.insert(pod.task_group);
        } else if (pod.state == cluster::PodState::ready &&
                   is_in_step(stop, pod.task_group, nullptr)) {
            staying.insert(pod.task_group);
        }
    }
    std::vector<std::string> lost;
    std::ranges::set_difference(ending, staying, std::back_inserter(lost));
    if (lost.empty())
        return stop.note(ending.empty() ? "No task runs there."
                                        : "Each task there has a replica on another worker.");
    stop.object(
        {Outcome::not_now,
         fmt::format("These tasks have no replica on another worker: {}. A replica does not count "
                     "if it is behind, or if the agent may not read its supervisor.",
                     analysis::enumerate_some(lost)),
         "The tasks would fail, and queries would lack their newest rows.",
         remedy_for_tasks(stop, "its tasks"), Risk::tasks});
}

void judge_workers(Stop& stop) {
    judge_shuffle_files(stop);
    bool is_any_disabled = false;
    for (const auto& worker : stop.details.workers) {
        if (keeps_running(stop, worker) && worker.takes_tasks) return;
        is_any_disabled |= !stop.has(worker.node) && !worker.takes_tasks;
    }
    const auto stopped =
        static_cast<std::size_t>(std::ranges::count(stop.nodes, Kind::worker, &Node::kind));
    const auto* impact = "No task could start, and ingestion would stop.";
    if (stopped == stop.details.workers.size())
        return stop.lose_tier("No worker would be left.", impact, stopped, false);
    if (is_any_disabled)
        return stop.object({Outcome::not_now, "No other worker answers and is enabled.", impact,
                            "Enable another worker (POST /druid/worker/v1/enable), or wait until "
                            "it is no longer blacklisted."});
    stop.object({Outcome::not_now, "No other worker answers and is ready.", impact,
                 "Start or enable another worker first."});
}

}  // namespace druidwatch::stopping
