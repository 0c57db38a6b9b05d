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

}  // namespace

bool nothing_is_unclear(const watch::Snapshot& snapshot) {
    for (const auto& cluster : snapshot.clusters) {
        if (!cluster.complete || !were_balancers_queried(cluster.view) ||
            !were_tables_asked(cluster.view))
            return false;
        if (std::ranges::count(cluster.health.parts, watch::PartState::unknown,
                               &watch::Part::state) > 0)
            return false;
        for (const auto& [row, verdicts] : cluster.evaluated) {
            for (const auto& verdict : verdicts) {
                if (verdict.state == invariants::State::unknown) return false;
            }
        }
    }
    return true;
}

}  // namespace druidwatch::cli
