#include "analysis/masters/leader_routes.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::ProbeStatus;
using cluster::Role;
using cluster::Router;

/// Whether the Router passes its health check, and has not answered that check with an error
/// lately. Otherwise its errors say nothing about the leader.
bool is_reliable(const ClusterView& view, const Router& router, Monotonic now) {
    const auto* window =
        view.recent_failures.window(Tier::router, router.node, cluster::Signal::liveness);
    const bool has_own_errors = window && window->last_failure().http_status != 0 &&
                                now - window->last_failed_at().mono < 20s;
    return router.healthy.current(now) && !has_own_errors;
}

/// Whether the Router says that it has no way to the leader, or waits for the leader in vain while
/// it answers other checks.
bool fails_to_reach(const ClusterView& view, const Router& router, Role role, Monotonic now) {
    if (!is_reliable(view, router, now)) return false;
    const auto& history = router.routed_leader[static_cast<std::size_t>(role)];
    auto epoch = router.healthy.timeline().since_silence();
    // After a failover, the request still waits for the old leader.
    if (view.zookeeper && !view.zookeeper->latch_of(role).turns.empty())
        epoch = epoch & cluster::Epoch(view.zookeeper->latch_of(role).turns.front().mono);
    const bool waits = cluster::probe_status(history, now) == ProbeStatus::no_response &&
                       epoch.contains(*history.newest());
    return waits || route_of(router, role, now) == Route::broken;
}

/// Without a management proxy, the agent lists the masters by `sys.servers`. A Broker answers that
/// only after the leader has answered it (SystemSchema.java), but `SELECT 1` at once.
bool waits_for_list(const Router& router, Monotonic now) {
    if (cluster::probe_status(router.cluster, now) != ProbeStatus::no_response ||
        !router.query.current(now))
        return false;
    const auto& seen = *router.cluster.newest();
    const auto in_sight =
        router.healthy.timeline().since_silence() & router.query.timeline().since_silence();
    return in_sight.contains(seen) && seen.answered.mono - seen.asked.mono >= longest_pause;
}

}  // namespace

Route route_of(const Router& router, Role role, Monotonic now) {
    const auto& history = router.routed_leader[static_cast<std::size_t>(role)];
    const auto reached = cluster::probe_status(history, now);
    if (is_switched_off(history.failure(now))) return Route::none;
    if (reached == ProbeStatus::answers)
        return *history.current(now) ? Route::leads : Route::broken;
    const auto* failure = history.failure(now);
    const bool says_so = failure && failure->reason == Reason::unavailable;
    return says_so ? Route::broken : Route::unclear;
}

bool is_switched_off(const Failure* failure) {
    // Older recordings have no status.
    return failure && (failure->http_status == 404 ||
                       (failure->http_status == 0 && failure->reason == Reason::not_allowed));
}

std::optional<cluster::Evidence> reached_leader_since(const ClusterView& view, Role role,
                                                      cluster::Epoch epoch, Monotonic now) {
    for (const auto& router : view.druid->routers) {
        const auto& history = router.routed_leader[static_cast<std::size_t>(role)];
        if (route_of(router, role, now) != Route::leads || !history.current(now, epoch)) continue;
        return said(router.node, *history.newest(),
                    fmt::format("reaches the leading {}", display_name(role)));
    }
    return {};
}

bool is_witness_blocked(const ClusterView& view, Role role, Monotonic now) {
    const auto other = role == Role::coordinator ? Role::overlord : Role::coordinator;
    return !view.druid->is_led(other, now) &&
           std::ranges::any_of(view.druid->routers, [&](const Router& router) {
               const auto* last = router.routed_leader[static_cast<std::size_t>(role)].newest();
               return last && last->answer == true &&
                      probe_status(router.routed_leader[static_cast<std::size_t>(other)], now) ==
                          ProbeStatus::no_response;
           });
}

EvidenceList none_reaches_leader(const ClusterView& view, Role role, Monotonic now) {
    EvidenceList evidence;
    for (const auto& router : view.druid->routers) {
        if (route_of(router, role, now) == Route::leads) return {};
        if (role == Role::coordinator && waits_for_list(router, now))
            evidence.push_back(said(router.node, *router.cluster.newest(), {}));
        if (!fails_to_reach(view, router, role, now)) continue;
        evidence.push_back(said(router.node,
                                *router.routed_leader[static_cast<std::size_t>(role)].newest(),
                                fmt::format("reaches no leading {}", display_name(role))));
    }
    return evidence;
}

}  // namespace druidwatch::analysis
