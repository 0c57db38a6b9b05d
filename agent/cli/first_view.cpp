#include "cli/first_view.hpp"

#include <algorithm>

namespace druidwatch::cli {
namespace {

/// The readiness through a balancer may pass while the first query still hangs.
bool were_balancers_queried(const cluster::ClusterView& view) {
    return !view.druid || std::ranges::all_of(view.druid->balancers, [](const auto& balancer) {
        return balancer.query.newest() != nullptr;
    });
}

bool were_tables_asked(const cluster::ClusterView& view) {
    return !view.druid || std::ranges::all_of(view.druid->brokers, [](const auto& broker) {
        return broker.tables.newest() != nullptr;
    });
}

/// Only an Overlord that has shown its work is asked.
bool were_supervisors_asked(const cluster::ClusterView& view, Monotonic now) {
    const auto* leader =
        view.druid ? view.druid->sole_leader(cluster::Role::overlord, now) : nullptr;
    return !leader || !leader->role(cluster::Role::overlord)->request.current(now) ||
           leader->supervisors.failing_since() || leader->supervisor_status.failing_since() ||
           view.druid->ingestion->is_first_round_over();
}

bool were_leaders_asked_for_store(const cluster::ClusterView& view, Monotonic now) {
    return !view.druid || std::ranges::all_of(cluster::both_roles, [&](cluster::Role role) {
        const auto* leader = view.druid->sole_leader(role, now);
        return !leader || !leader->role(role)->request.current(now) || leader->store_read.newest();
    });
}

bool are_logs_known(const cluster::ClusterView& view) {
    return !view.zookeeper || std::ranges::none_of(view.zookeeper->members, [](const auto& member) {
        return member.trends.log.is_in_doubt() && !member.trends.log.is_stalled();
    });
}

}  // namespace

bool are_parts_known(const watch::ClusterSnapshot& cluster, Monotonic now) {
    return cluster.complete && were_balancers_queried(cluster.view) &&
           were_tables_asked(cluster.view) && were_supervisors_asked(cluster.view, now) &&
           were_leaders_asked_for_store(cluster.view, now) && are_logs_known(cluster.view) &&
           std::ranges::count(cluster.health.parts, watch::PartState::unknown,
                              &watch::Part::state) == 0;
}

bool nothing_is_unclear(const watch::Snapshot& snapshot) {
    for (const auto& cluster : snapshot.clusters) {
        if (!are_parts_known(cluster, snapshot.taken.mono)) return false;
        for (const auto& [row, verdicts] : cluster.evaluated) {
            for (const auto& verdict : verdicts) {
                if (verdict.state == invariants::State::unknown) return false;
            }
        }
    }
    return true;
}

}  // namespace druidwatch::cli
