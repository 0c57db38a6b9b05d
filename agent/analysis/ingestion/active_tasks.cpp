#include "analysis/ingestion/figures.hpp"

namespace druidwatch::analysis {

std::optional<ByDataSource<ActiveTasks>> active_tasks(const cluster::ClusterView& view,
                                                      Monotonic now) {
    constexpr auto overlord = cluster::Role::overlord;
    const auto* leader = view.druid ? view.druid->sole_leader(overlord, now) : nullptr;
    const auto* list =
        leader ? leader->tasks.current(now, leader->role(overlord)->term()) : nullptr;
    if (!list || !list->is_known) return {};

    ByDataSource<ActiveTasks> all;
    for (const auto& [name, running, waiting] : list->counts)
        all.try_emplace(all.end(), name, ActiveTasks{running, waiting});

    // A wait is measured up to the list, because the task may have started since.
    const auto* clock = leader->clock.last_answer();
    const auto listed = leader->tasks.newest()->answered.wall + (clock ? clock->answer->ahead : 0s);
    for (const auto& task : list->tasks) {
        if (!task.waits() || task.created == WallTime()) continue;
        auto& oldest = all[task.data_source].oldest_wait;
        oldest =
            std::max(oldest.value_or(0ms), std::chrono::floor<milliseconds>(listed - task.created));
    }
    return all;
}

}  // namespace druidwatch::analysis
