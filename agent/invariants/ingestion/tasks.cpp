#include "invariants/ingestion/tasks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "analysis/ingestion/workers.hpp"
#include "invariants/ingestion/task_runner.hpp"

namespace druidwatch::invariants::ingestion {
namespace {

using cluster::ClusterView;
using cluster::Master;
using cluster::Role;
using cluster::Wait;
using cluster::WaitingTasks;

/// One reason why tasks do not start.
struct Cause {
    std::string text;
    std::string_view runbook_case;
};

bool is_for_slot(const Wait& wait) {
    return wait.task.state == cluster::ListedTask::State::waits_for_slot;
}

std::string names_in_the_way(const Wait& wait) {
    std::vector<std::string> ids;
    for (const auto& task : wait.in_its_way) ids.push_back(task.id);
    return enumerate_some(std::move(ids));
}

Cause hung_tasks(const Wait& wait) {
    const bool is_one = wait.in_its_way.size() == 1;
    return {fmt::format("The task {} waits for {}. The {} {} in its way {} read no row for at "
                        "least {}.",
                        wait.task.id,
                        is_for_slot(wait) ? "a slot" : "a lock of " + wait.task.data_source,
                        is_one ? "task" : "tasks", names_in_the_way(wait), is_one ? "has" : "have",
                        human(WaitingTasks::stands_still_for)),
            "hung"};
}

Cause jobs_without_subtasks(const Wait& wait) {
    return {fmt::format("The subtask {} waits for a slot. No batch task can end, because the slots "
                        "are held by jobs that wait for their own subtasks: {}.",
                        wait.task.id, names_in_the_way(wait)),
            "subtasks"};
}

Cause full_queue(const WaitingTasks::FullQueue& queue) {
    return {
        fmt::format("The Overlord refuses new tasks, because its queue is full "
                    "(druid.indexer.queue.maxSize={}). The data source {} has {} of them{}.",
                    queue.size, queue.largest.data_source,
                    queue.largest.running + queue.largest.waiting,
                    queue.oldest_task.empty() ? "" : ", and the oldest is " + queue.oldest_task),
        "queue"};
}

std::vector<Cause> causes_by_list(const WaitingTasks& waiting) {
    std::vector<Cause> causes;
    for (const auto& wait : waiting.behind_hung_tasks()) {
        causes.push_back(hung_tasks(wait));
        if (is_for_slot(wait)) break;  // it has named the holders of the locks, too
    }
    if (const auto* wait = waiting.of_subtasks()) causes.push_back(jobs_without_subtasks(*wait));
    if (const auto* queue = waiting.full_queue()) causes.push_back(full_queue(*queue));
    return causes;
}

Verdicts wait_beside_free_slots(const ClusterView& view, Monotonic now) {
    return by_task_runner(view, now, &Master::pending_tasks, [&](const Master& leader) {
        const auto& tasks = view.druid->waiting_tasks->beside_free_slots();
        const auto oldest =
            std::ranges::min_element(tasks, {}, [](const auto& task) { return task.second; });
        if (oldest == tasks.end() ||
            leader.pending_tasks.newest()->asked.mono - oldest->second < task_starts_within)
            return std::string();
        const auto why = why_workers_take_no_task(leader, now);
        return fmt::format(
            "The task {} waits at the Overlord {}, although each enabled worker has a free slot{}.",
            oldest->first, leader.node, why.empty() ? "" : ": " + why);
    });
}

/// A violation that the lists of tasks have proved. `leader` may be nullptr.
Verdict violated_by_list(std::string text, const Master* leader) {
    cluster::EvidenceList evidence;
    if (leader)
        add_evidence(evidence, leader->node, leader->tasks,
                     [](const auto& list) { return describe(list); });
    const auto* list = leader ? leader->tasks.last_answer() : nullptr;
    return violated(std::move(text), std::move(evidence))
        .proved_at(list ? list->answered.mono : Monotonic());
}

std::string describe_trouble(const cluster::BatchTasks::Trouble& trouble) {
    const auto& last = trouble.last;
    return fmt::format(
        "No batch task of {} succeeds {}{}: {} have failed. {}",
        enumerate_some(trouble.data_sources),
        trouble.worker.empty() ? "in the cluster" : "on the worker " + trouble.worker,
        trouble.do_other_workers_succeed ? ", while other workers succeed" : "", trouble.failed,
        last.error.empty() ? fmt::format("See the log of the task {}.", last.id)
                           : fmt::format("The task {} says \"{}\".", last.id, last.error));
}

}  // namespace

Verdicts tasks_not_started(const ClusterView& view, Monotonic now) {
    if (!view.druid) return {};
    const auto* leader = view.druid->sole_leader(Role::overlord, now);
    const auto* list =
        leader ? leader->tasks.current(now, leader->role(Role::overlord)->term()) : nullptr;
    const auto causes = causes_by_list(*view.druid->waiting_tasks);
    if (list && !causes.empty()) {
        const auto texts = causes | std::views::transform(&Cause::text);
        return {violated_by_list(fmt::to_string(fmt::join(texts, " ")), leader)
                    .in_case(causes.front().runbook_case)};
    }
    auto verdicts = wait_beside_free_slots(view, now);
    if (!verdicts.empty() && verdicts.front().state != State::holds) return verdicts;
    if (!causes.empty())
        return {unknown("It is not known whether tasks still wait." +
                        (leader ? last_error(leader->node, leader->tasks, now) : ""))};
    return list && list->is_known ? Verdicts{holds()} : verdicts;
}

Verdicts tasks_fail(const ClusterView& view, Monotonic now) {
    const auto* leader = view.druid->sole_leader(Role::overlord, now);
    const auto troubles = view.druid->batch_tasks->troubles(now);
    if (troubles.empty()) {
        const auto* last = leader ? leader->tasks.newest() : nullptr;
        if (!last || (last->answer && !last->answer->is_known)) return {};
        if (last->answer) return {holds()};
        return {unknown("It is not known whether batch tasks succeed." +
                        last_error(leader->node, leader->tasks, now))};
    }
    std::vector<std::string> workers;
    for (const auto& one : troubles) {
        if (!one.worker.empty()) workers.push_back(one.worker);
    }
    auto text = describe_trouble(troubles.front());
    if (workers.size() > 1)
        text = fmt::format("Tasks fail on {}. {}", enumerate_some(workers), text);
    return {violated_by_list(std::move(text), leader)
                .blaming(std::move(workers))
                .in_case(troubles.front().do_other_workers_succeed ? "worker" : "")};
}

}  // namespace druidwatch::invariants::ingestion
