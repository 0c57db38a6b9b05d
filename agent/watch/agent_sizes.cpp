#include "watch/agent.hpp"

// How an agent keeps the sizes of the data sources across a restart.

namespace druidwatch::watch {

void Agent::restore_sizes(const std::vector<RememberedSizes>& remembered) {
    for (const auto& one : remembered) {
        const auto cluster = std::ranges::find(clusters_, one.sizes_of, &ClusterMonitor::name);
        if (cluster == clusters_.end() || !cluster->config().druid) continue;
        // With other Coordinators, the name may stand for another cluster now.
        const auto& coordinators = cluster->config().druid->coordinators;
        if (coordinators == one.coordinators ||
            std::ranges::find_first_of(coordinators, one.coordinators) != coordinators.end())
            cluster->known().apply(one.history, loop_.now());
    }
    remember_sizes();
}

/// The disk gets the sizes of all clusters together, and at most once a minute.
void Agent::remember_sizes() {
    if (!listeners_.remember_sizes || loop_.now().mono < next_remembered_sizes_) return;
    std::vector<RememberedSizes> all;
    for (const auto& cluster : clusters_) {
        const auto& druid = cluster.known().view().druid;
        if (druid && !druid->data->sizes->is_empty())
            all.push_back(
                {cluster.name(), cluster.config().druid->coordinators, *druid->data->sizes});
    }
    next_remembered_sizes_ = loop_.in(all.empty() ? 10s : 1min);
    if (all == remembered_sizes_) return;
    listeners_.remember_sizes(all);
    remembered_sizes_ = std::move(all);
}

}  // namespace druidwatch::watch
