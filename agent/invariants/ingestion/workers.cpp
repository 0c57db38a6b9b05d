#include "invariants/ingestion/workers.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/workers.hpp"
#include "invariants/ingestion/task_runner.hpp"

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

/// A sentence after a space; empty if no worker is lost.
std::string name_lost_workers(const ClusterView& view) {
    if (!view.druid || view.druid->lost_workers->by_node().empty()) return {};
    const auto nodes = view.druid->lost_workers->by_node() | std::views::keys;
    return fmt::format(" Tasks were running on {}.", enumerate_some({nodes.begin(), nodes.end()}));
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

}  // namespace

Verdicts no_workers(const ClusterView& view, Monotonic now) {
    return lacks_workers(
        view, now, [](const LeaderRequest& list) { return list.workers == 0U; },
        "had MiddleManagers or Indexers, and has none now. Tasks wait, and no data is ingested." +
            name_lost_workers(view),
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

}  // namespace druidwatch::invariants::ingestion
