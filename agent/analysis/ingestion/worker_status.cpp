#include <algorithm>

#include "analysis/ingestion/figures.hpp"
#include "analysis/ingestion/workers.hpp"

namespace druidwatch::analysis {
namespace {

WorkerState state_of(const cluster::ListedWorker& worker) {
    using enum cluster::ListedWorker::State;
    switch (worker.state) {
        case enabled:
            return WorkerState::enabled;
        case disabled:
            return WorkerState::disabled;
        case blacklisted:
            return WorkerState::blacklisted;
    }
    std::unreachable();
}

}  // namespace

std::vector<WorkerStatus> worker_statuses(const cluster::ClusterView& view, Monotonic now) {
    const auto* leader =
        view.druid ? view.druid->sole_leader(cluster::Role::overlord, now) : nullptr;
    const auto* role = leader ? leader->role(cluster::Role::overlord) : nullptr;
    const auto* list = role ? role->request.current(now, role->term()) : nullptr;
    if (!list || !list->workers) return {};

    auto unreachable = unreachable_workers(*leader, now);
    std::ranges::sort(unreachable);
    std::vector<WorkerStatus> all;
    for (const auto& worker : list->listed_workers) {
        const bool is_unreachable = std::ranges::binary_search(unreachable, worker.node);
        all.push_back({worker.node, is_unreachable ? WorkerState::unreachable : state_of(worker),
                       worker.slots, worker.used_slots});
    }
    for (const auto& [node, lost] : view.druid->lost_workers->by_node()) {
        // A list that came while two Overlords led has ended no loss.
        if (!std::ranges::binary_search(list->listed_workers, node, {},
                                        &cluster::ListedWorker::node))
            all.push_back(
                {node, WorkerState::lost, lost.last_listed.slots, lost.last_listed.used_slots});
    }
    std::ranges::sort(all, {}, &WorkerStatus::node);
    return all;
}

}  // namespace druidwatch::analysis
