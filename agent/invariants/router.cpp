#include "invariants/router.hpp"

#include <fmt/format.h>

#include "invariants/life.hpp"
#include "invariants/role_words.hpp"
#include "invariants/told_processes.hpp"

namespace druidwatch::invariants::router {
namespace {

using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::Reach;
using cluster::Role;
using cluster::Router;

EvidenceList evidence_of(const Router& router) {
    EvidenceList list;
    add_evidence(list, router.node, router.healthy, [](bool has_all_brokers) {
        return has_all_brokers ? "health: 200" : "health: 200, but a service has no Broker";
    });
    for (const auto role : cluster::both_roles) {
        add_evidence(list, router.node, router.routed_leader[static_cast<std::size_t>(role)],
                     [&](bool leads) {
                         return fmt::format("isLeader of the {} through it: {}",
                                            role::display_name(role), leads ? "yes" : "no");
                     });
    }
    return list;
}

enum class Route { leads, broken, unclear, none };

Route route_of(const Router& router, Role role, Monotonic now) {
    const auto& track = router.routed_leader[static_cast<std::size_t>(role)];
    const auto reached = cluster::reach(track, now);
    // By default a Router has no management proxy and forwards nothing to masters. Then there is no
    // route to judge.
    if (reached == Reach::not_allowed) return Route::none;
    if (reached == Reach::answers) return *track.current(now) ? Route::leads : Route::broken;
    const auto* failure = track.failure(now);
    const bool says_so = failure && failure->reason == Reason::unavailable;
    return says_so ? Route::broken : Route::unclear;
}

}  // namespace

/// A Router is judged like a master or a Broker: its silence alone proves nothing, because perhaps
/// only the path from this agent to it is broken. It is down if its host refuses the connection, or
/// if it is silent and Druid has lost it, too: it is not announced any more. A Router that hangs
/// but still pings ZooKeeper is unknown.
Verdicts node_down(const ClusterView& view, Monotonic now) {
    return judge_each(view.druid->routers, [&](const Router& router) {
        const auto* by_peer = router.reached_by(now);
        const auto reached = cluster::reach(router.healthy, now);
        const auto life = unless_reached(life_of(view, router, reached, now), by_peer);
        if (life == Life::up || (life == Life::down && was_removed(view, router))) return holds();
        return process_down(life, "Router", router.node, by_peer, evidence_of(router));
    });
}

Verdicts no_leader_route(const ClusterView& view, Monotonic now) {
    Verdicts verdicts;
    for (const auto& router : view.druid->routers) {
        std::vector<std::string> broken;
        bool unclear = false;
        bool forwards = false;
        for (const auto role : cluster::both_roles) {
            const auto route = route_of(router, role, now);
            if (route == Route::broken) broken.push_back(role::display_name(role));
            unclear = unclear || route == Route::unclear;
            forwards = forwards || route != Route::none;
        }
        if (!forwards) continue;
        if (!broken.empty()) {
            verdicts.push_back(violated(fmt::format("Router {} does not reach the leading {}.",
                                                    router.node, enumerate(broken)),
                                        evidence_of(router))
                                   .after(std::max(shortest_route_hold, failover_budget(view)))
                                   .of(router.node));
        } else if (unclear) {
            verdicts.push_back(
                unknown(
                    fmt::format("{} was not asked whether it reaches the leaders.", router.node))
                    .of(router.node));
        } else {
            verdicts.push_back(holds().of(router.node));
        }
    }
    return verdicts;
}

}  // namespace druidwatch::invariants::router
