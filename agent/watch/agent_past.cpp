#include "watch/agent.hpp"

// How an agent keeps the past of its clusters across a restart.

namespace druidwatch::watch {

void Agent::restore_past(const std::vector<RememberedPast>& remembered) {
    for (const auto& one : remembered) {
        const auto cluster = std::ranges::find(clusters_, one.past_of, &ClusterMonitor::name);
        if (cluster == clusters_.end()) continue;
        cluster->restore(one.memory);
        if (!cluster->config().druid) continue;
        // With other Coordinators, the name may stand for another cluster now.
        const auto& coordinators = cluster->config().druid->coordinators;
        if (coordinators != one.coordinators &&
            std::ranges::find_first_of(coordinators, one.coordinators) == coordinators.end())
            continue;
        // If the disk answers later than this, the agent has newer sizes to compare with.
        const bool is_in_time =
            loop_.now().mono - started_.mono < cluster::SizeHistory::rotated_after;
        if (is_in_time || one.sizes.total_loss > 0) cluster->known().apply(one.sizes, loop_.now());
        cluster->known().apply(one.queries, loop_.now());
        cluster->known().apply(one.arrivals, loop_.now());
    }
    next_remembered_past_ = {};
    remember_past();
}

void Agent::remember_past() {
    if (!listeners_.remember_past) return;
    std::vector<RememberedPast> all;
    for (const auto& cluster : clusters_) {
        auto& past = all.emplace_back();
        past.past_of = cluster.name();
        past.memory = cluster.memory();
        const auto& druid = cluster.known().view().druid;
        if (!druid) continue;
        past.coordinators = cluster.config().druid->coordinators;
        past.sizes = *druid->data->sizes;
        past.arrivals = *druid->arrivals;
        past.queries = answered_among(druid->named_queries);
    }
    listeners_.remember_past(all);
    // The first answers come within seconds.
    const auto now = loop_.now().mono;
    next_remembered_past_ = now + std::clamp<Monotonic::duration>(now - started_.mono, 5s, 1min);
}

/// The disk gets the past of all clusters together, once a minute. A change of nodes goes there
/// sooner, unless that would cost too much with many clusters.
void Agent::remember_past_when_due() {
    const auto now = loop_.now().mono;
    // A process that ends closes its port a moment after it has removed its announcement.
    const auto soon = now + std::max<milliseconds>(3s, 100ms * std::ssize(clusters_));
    for (auto& cluster : clusters_) {
        if (cluster.take_change_of_nodes())
            next_remembered_past_ = std::min(next_remembered_past_, soon);
    }
    if (now >= next_remembered_past_) remember_past();
}

}  // namespace druidwatch::watch
