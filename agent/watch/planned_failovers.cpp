#include "watch/planned_failovers.hpp"

namespace druidwatch::watch {

std::set<Tier> planned_failovers(const cluster::ClusterView& view,
                                 const alerting::Windows& open_windows, Monotonic now) {
    if (open_windows.empty()) return {};
    const auto has_window = [&](const std::string& node) {
        return std::ranges::any_of(open_windows, [&](const auto& window) {
            return window.may_concern(view.name) && !window.match.contains("alertname") &&
                   std::ranges::binary_search(window.nodes, node);
        });
    };
    // A new leader needs time to begin its work.
    const auto lately = now - failover_budget(view);
    const auto has_just_failed_over = [&](const auto& failovers) {
        return !failovers.empty() && failovers.front().first_proof_of_new.mono > lately &&
               has_window(failovers.front().from);
    };
    std::set<Tier> tiers;
    // A leading master steps down when its ZooKeeper member stops.
    const auto has_just_left = [&](const cluster::ZooKeeperMember& member) {
        const auto* seen = view.last_seen->find(member.node);
        return seen && seen->state_since.mono > lately && has_window(member.node);
    };
    if (view.zookeeper && std::ranges::any_of(view.zookeeper->members, has_just_left))
        tiers = {Tier::zookeeper, Tier::coordinator, Tier::overlord};
    if (view.metadata &&
        (has_just_failed_over(view.metadata->failovers) ||
         (view.has_lost_primary(now) && has_window(view.metadata->interruption->node))))
        tiers.insert(Tier::metadata);
    if (!view.druid) return tiers;
    for (const auto role : cluster::both_roles) {
        const auto& history = view.druid->history_of(role);
        if (has_window(history.leader) || has_just_failed_over(history.failovers))
            tiers.insert(tier_of(role));
    }
    return tiers;
}

}  // namespace druidwatch::watch
