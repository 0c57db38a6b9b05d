#include "invariants/ingestion/workers.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/workers.hpp"

namespace druidwatch::invariants::ingestion {
namespace {

using cluster::ClusterView;
using cluster::LeaderRequest;
using cluster::Master;
using cluster::Role;

/// Whether tasks can run without the listed workers: as pods, or on workers that Druid starts.
/// nullopt if that is not known yet.
std::optional<bool> has_other_capacity(const Master& leader, Monotonic now) {
    const auto* properties = leader.properties.last_answer();
    if (properties && properties->answer->runs_tasks_without_workers != false)
        return properties->answer->runs_tasks_without_workers;
    const auto* autoscales = leader.autoscales.evidence(now);
    return autoscales ? std::optional(autoscales->answer == true) : std::nullopt;
}

Verdicts lacks_workers(const ClusterView& view, Monotonic now, bool (*is_so)(const LeaderRequest&),
                       std::string_view problem, std::string_view answer) {
    if (!view.druid || !view.druid->had_workers) return {};
    const auto* leader = view.druid->sole_leader(Role::overlord, now);
    const auto* role = leader ? leader->role(Role::overlord) : nullptr;
    const auto* list = role ? role->request.current(now, role->term()) : nullptr;
    if (!list || list->fate != LeaderRequest::Status::answered)
        return {unknown("No leading Overlord has listed its workers.")};
    if (!is_so(*list)) return {holds()};
    const auto has_others = has_other_capacity(*leader, now);
    if (!has_others)
        return {unknown("It is not known whether an autoscaler has stopped the workers.")};
    if (*has_others) return {holds()};
    return {violated(fmt::format("The Overlord {} {}", leader->node, problem),
                     {said(leader->node, *role->request.newest(), std::string(answer))})
                .proved_by(role->request)};
}

/// Calls `judge(leader)` if the leading Overlord has answered this check about its task runner.
/// `judge` returns the text of the violation, or an empty text.
template <class T>
Verdicts by_task_runner(const ClusterView& view, Monotonic now,
                        cluster::ObservationHistory<T> Master::* check, auto judge) {
    const auto may_tell = [&](const Master& master) {
        const auto* last = (master.*check).last_answer();
        return last ? last->answer->is_known : (master.*check).newest() != nullptr;
    };
    if (!view.druid || std::ranges::none_of(view.druid->masters, may_tell)) return {};
    const auto* leader = view.druid->sole_leader(Role::overlord, now);
    const auto* list = leader ? leader->role(Role::overlord)->request.current(now) : nullptr;
    if (list && list->fate == LeaderRequest::Status::answered && !list->workers)
        return {};  // its tasks run as pods now
    if (!leader || !(leader->*check).current(now, leader->role(Role::overlord)->term()))
        return {unknown("No leading Overlord tells whether its workers get their tasks." +
                        (leader ? last_error(leader->node, leader->*check, now) : ""))};
    if (!may_tell(*leader)) return {};
    auto text = judge(*leader);
    if (text.empty()) return {holds()};
    const auto& seen = *(leader->*check).newest();
    return {violated(std::move(text), {said(leader->node, seen, describe(*seen.answer))})
                .proved_by(leader->*check)};
}

std::string describe_trouble(const cluster::BatchTasks::Trouble& trouble) {
    const auto& sources = trouble.data_sources;
    std::vector<std::string> counts;
    if (trouble.failed > 0) counts.push_back(fmt::format("{} have failed", trouble.failed));
    if (trouble.hanging > 0)
        counts.push_back(fmt::format("{} run far longer than usual", trouble.hanging));
    return fmt::format(
        "No batch task of {} succeeds {}: {}. {}", enumerate_some({sources.begin(), sources.end()}),
        trouble.worker.empty() ? "in the cluster" : "on the worker " + trouble.worker,
        enumerate(counts),
        trouble.error.empty()
            ? fmt::format("See the log of the task {}.", trouble.last_task)
            : fmt::format("The task {} says \"{}\".", trouble.last_task, trouble.error));
}

}  // namespace

Verdicts no_workers(const ClusterView& view, Monotonic now) {
    return lacks_workers(
        view, now, [](const LeaderRequest& list) { return list.workers == 0U; },
        "had MiddleManagers or Indexers, and has none now. Tasks wait, and no data is ingested.",
        "lists no workers");
}

Verdicts no_workers_enabled(const ClusterView& view, Monotonic now) {
    return lacks_workers(
        view, now,
        [](const LeaderRequest& list) { return list.workers > 0U && list.usable_workers == 0U; },
        "has only workers that are disabled or blacklisted. Running tasks go on, but no new task "
        "starts.",
        "lists no enabled worker");
}

Verdicts worker_unreachable(const ClusterView& view, Monotonic now) {
    return by_task_runner(view, now, &Master::failed_workers, [&](const Master& leader) {
        const auto workers = unreachable_workers(leader, now);
        if (workers.empty()) return std::string();
        return fmt::format(
            "The Overlord {} can't reach the worker{} {}. No task starts there, and the Overlord "
            "does not learn when a task ends.",
            leader.node, workers.size() > 1 ? "s" : "", enumerate_some(workers));
    });
}

Verdicts tasks_not_started(const ClusterView& view, Monotonic now) {
    return by_task_runner(view, now, &Master::pending_tasks, [&](const Master& leader) {
        const auto& tasks = view.druid->ingestion->waiting_tasks;
        const auto oldest =
            std::ranges::min_element(tasks, {}, [](const auto& task) { return task.second.mono; });
        if (oldest == tasks.end() ||
            leader.pending_tasks.newest()->asked.mono - oldest->second.mono < task_starts_within)
            return std::string();
        const auto why = why_workers_take_no_task(leader, now);
        return fmt::format(
            "The task {} waits at the Overlord {}, although each enabled worker has a free slot{}.",
            oldest->first, leader.node, why.empty() ? "" : ": " + why);
    });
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
    cluster::EvidenceList evidence;
    if (leader)
        add_evidence(evidence, leader->node, leader->tasks,
                     [](const auto& list) { return describe(list); });
    const auto* list = leader ? leader->tasks.last_answer() : nullptr;
    return {violated(std::move(text), std::move(evidence))
                .blaming(std::move(workers))
                .proved_at(list ? list->answered.mono : Monotonic())};
}

}  // namespace druidwatch::invariants::ingestion
