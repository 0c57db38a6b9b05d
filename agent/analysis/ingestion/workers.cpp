#include "analysis/ingestion/workers.hpp"

#include "analysis/evidence_lines.hpp"

namespace druidwatch::analysis {

std::vector<std::string> unreachable_workers(const cluster::Master& leader, Monotonic now) {
    const auto term = leader.role(cluster::Role::overlord)->term();
    const auto* failed = leader.failed_workers.current(now, term);
    if (!failed) return {};
    const auto* pending = leader.pending_tasks.current(now, term);
    const bool do_tasks_wait = pending && !pending->oldest.empty();
    std::vector<std::string> workers;
    for (const auto& one : failed->workers) {
        // After a short cut, an idle worker lets the next request wait, too. A new task would end
        // that wait.
        if ((do_tasks_wait ? one.silent_for : one.failed_for) >= worker_silent_after)
            workers.push_back(one.name);
    }
    return workers;
}

std::optional<Gap> unwatched_contact_with_workers(const cluster::DruidView& druid, Monotonic now) {
    const auto* leader = druid.sole_leader(cluster::Role::overlord, now);
    const auto* failed = leader ? leader->failed_workers.current(now) : nullptr;
    if (!failed || failed->is_known) return {};
    const auto* properties = leader->properties.last_answer();
    const bool has_workers = properties && properties->answer->has_remote_runner;
    return Gap{"the Overlord's contact with its workers",
               has_workers ? Remedy::use_http_runner : Remedy::none};
}

std::string why_workers_take_no_task(const cluster::Master& leader, Monotonic now) {
    if (const auto lost = unreachable_workers(leader, now); !lost.empty())
        return "the Overlord can't reach " + enumerate_some(lost);
    const auto* list = leader.role(cluster::Role::overlord)->request.current(now);
    if (!list || !list->usable_workers) return {};
    if (list->usable_workers == 0U) return "none is enabled";
    return list->usable_workers == list->full_workers ? "all workers are full" : "";
}

}  // namespace druidwatch::analysis
