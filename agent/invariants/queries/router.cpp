#include "invariants/queries/router.hpp"

#include <fmt/format.h>

#include "cluster/discovery/announced_names.hpp"
#include "invariants/liveness.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/queries/entry_points.hpp"
#include "invariants/reported_processes.hpp"
#include "invariants/zookeeper/ensemble.hpp"

namespace druidwatch::invariants::router {
namespace {

using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::ProbeStatus;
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
    const auto& history = router.routed_leader[static_cast<std::size_t>(role)];
    const auto reached = cluster::probe_status(history, now);
    if (is_switched_off(history.failure(now))) return Route::none;
    if (reached == ProbeStatus::answers)
        return *history.current(now) ? Route::leads : Route::broken;
    const auto* failure = history.failure(now);
    const bool says_so = failure && failure->reason == Reason::unavailable;
    return says_so ? Route::broken : Route::unclear;
}

/// Whether the Router says that it has no way to the leader, or waits for the leader in vain while
/// it answers other questions.
bool fails_to_reach(const ClusterView& view, const Router& router, Role role, Monotonic now) {
    if (!router.healthy.current(now)) return false;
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
    return in_sight.contains(seen) && seen.answered.mono - seen.asked.mono >= hang_hold;
}

std::string why_route_is_unclear(const Router& router, Monotonic now) {
    for (const auto& history : router.routed_leader) {
        if (!history.failure(now)) continue;
        return fmt::format("It is not known whether {} reaches the leaders.{}", router.node,
                           last_error(router.node, history, now));
    }
    return fmt::format("{} was not asked whether it reaches the leaders.", router.node);
}

/// Whether a Broker hangs and stays announced. Then Routers go on sending queries to it.
bool hangs_in_rotation(const ClusterView& view, const cluster::Broker& broker,
                       Monotonic query_asked, Monotonic now) {
    if (view.zookeeper && !(reported_processes(view, now) && assess(*view.zookeeper, now).proven))
        return false;
    // ZooKeeper tells of each change. The Coordinator's list shows only the time of its request.
    // If no new list comes, a later query that fails counts instead.
    const auto* list = view.zookeeper ? nullptr : last_reported_processes(view);
    // Discovery ignores the last list of a Coordinator that has stopped leading.
    const auto is_its = [&](const auto& process) { return is_announced_as(broker, process); };
    if (list && broker.was_announced && std::ranges::none_of(list->answer->processes, is_its))
        return false;
    const auto announced_until = list ? std::max(list->asked.mono, query_asked) : now;
    return broker.ready.timeline().was_accepted_while_silent() &&
           liveness_of(view, broker, now) != Liveness::down &&
           *broker.ready.failing_since() + failover_budget(view) < announced_until;
}

/// nullopt if the Router neither forwards SQL nor lists its Brokers.
std::optional<Verdict> broker_route_of(const ClusterView& view, const Router& router,
                                       Monotonic now) {
    auto entry = entry_point(view, router, now);
    auto missing = router.services_without_broker(now);
    std::erase_if(missing, [&](const auto& service) {
        return !broker::is_fault_of_router(view, router, service, now);
    });
    if (missing.empty() && entry.status != EntryPoint::Status::fails) {
        if (entry.status == EntryPoint::Status::answers) return holds();
        const bool has_no_sql =
            entry.status == EntryPoint::Status::untested && router.query.current(now);
        if (has_no_sql && router.brokers.current(now)) return holds();
        if (has_no_sql && is_switched_off(router.brokers.failure(now))) return {};
        return unknown(fmt::format("It is not known whether queries pass through {}.{}",
                                   router.node, last_error(router.node, router.query, now)),
                       std::move(entry.evidence));
    }
    if (broker::is_any_serving(view, now) != true) {
        return unknown("No Broker is known to serve, so the Router can't be checked.",
                       std::move(entry.evidence));
    }
    if (!missing.empty()) {
        add_evidence(entry.evidence, router.node, router.brokers,
                     [](const auto& known) { return describe(known); });
        return violated(fmt::format("Router {} knows no Broker of {}, although Brokers serve.",
                                    router.node, enumerate(missing)),
                        std::move(entry.evidence));
    }
    const auto* failing = broker::may_have_failed_query(view, entry.asked, now);
    if (!failing) {
        return violated(fmt::format("Queries through Router {} fail, although Brokers serve.",
                                    router.node),
                        std::move(entry.evidence))
            .proved_by(router.query);
    }
    append(entry.evidence, broker::evidence_of(*failing));
    if (hangs_in_rotation(view, *failing, entry.asked, now)) {
        return violated(fmt::format("Queries through Router {} hang. It may send them to Broker "
                                    "{}, which hangs but is still announced.",
                                    router.node, failing->node),
                        std::move(entry.evidence));
    }
    return unknown(fmt::format("A query through {} failed, perhaps at a Broker.", router.node),
                   std::move(entry.evidence));
}

}  // namespace

/// A Router is evaluated like a master or a Broker: its silence alone proves nothing, because
/// perhaps only the path from this agent to it is broken. It is down if its host refuses the
/// connection, or if it is silent and Druid has lost it, too: it is not announced any more. A
/// Router that hangs but still pings ZooKeeper is unknown.
Verdicts node_down(const ClusterView& view, Monotonic now) {
    return evaluate_each(view.druid->routers, [&](const Router& router) {
        const auto* by_peer = router.reached_by(now);
        const auto reached = cluster::probe_status(router.healthy, now);
        const auto liveness = unless_reached(liveness_of(view, router, reached, now), by_peer);
        if (liveness == Liveness::up || (liveness == Liveness::down && was_removed(view, router)))
            return holds();
        return process_down(liveness, reached, "Router", router.node, by_peer, evidence_of(router));
    });
}

Verdicts no_leader_route(const ClusterView& view, Monotonic now) {
    Verdicts verdicts;
    for (const auto& router : view.druid->routers) {
        std::vector<std::string> broken;
        bool unclear = false;
        bool forwards = false;
        Monotonic broken_at{};
        for (const auto role : cluster::both_roles) {
            const auto route = route_of(router, role, now);
            if (route == Route::broken) {
                broken.push_back(role::display_name(role));
                const auto& routed = router.routed_leader[static_cast<std::size_t>(role)];
                broken_at = std::max(broken_at, routed.newest()->answered.mono);
            }
            unclear = unclear || route == Route::unclear;
            forwards = forwards || route != Route::none;
        }
        if (!forwards) continue;
        if (!broken.empty()) {
            verdicts.push_back(violated(fmt::format("Router {} does not reach the leading {}.",
                                                    router.node, enumerate(broken)),
                                        evidence_of(router))
                                   .after(std::max(shortest_route_hold, failover_budget(view)))
                                   .proved_at(broken_at)
                                   .of(router.node));
        } else if (unclear) {
            verdicts.push_back(
                unknown(why_route_is_unclear(router, now), evidence_of(router)).of(router.node));
        } else {
            verdicts.push_back(holds().of(router.node));
        }
    }
    return verdicts;
}

Verdicts no_broker_route(const ClusterView& view, Monotonic now) {
    Verdicts verdicts;
    for (const auto& router : view.druid->routers) {
        if (auto verdict = broker_route_of(view, router, now))
            verdicts.push_back(std::move(*verdict).of(router.node));
    }
    return verdicts;
}

Verdict none_serving(const ClusterView& view, Monotonic now) {
    using Status = EntryPoint::Status;
    const auto& routers = view.druid->routers;
    auto evidence = names_without_address(view, Tier::router, now);
    if (routers.empty() && evidence.empty())
        return unknown(why_none_is_watched(view, Tier::router, "Router", now));
    // An address in the file may be a Service, which no list has. Then only this is a witness.
    const auto* listed = reported_processes(view, now);
    const bool is_none_listed =
        listed && !listed->processes.empty() && names_of_kind(*listed, "ROUTER").empty();
    // Nothing of Druid answers, so no witness will come.
    const bool is_alone = !listed && view.druid->masters.empty() && view.druid->brokers.empty();
    bool all_fail = true;
    bool all_refuse = true;
    bool is_any_untested = false;
    for (const auto& router : routers) {
        const auto entry = entry_point(view, router, now);
        // Without SQL, it counts that the Router runs and has Brokers.
        if (entry.status == Status::answers ||
            (entry.status == Status::untested && router.query.current(now)))
            return holds();
        append(evidence, entry.evidence);
        // A Router takes its Brokers in turn, so one broken Broker does not fail each query.
        const bool fails_again =
            !entry.hangs && router.query.failing_since().value_or(now) < entry.asked;
        const bool is_its_fault = entry.status == Status::fails &&
                                  (router.knows_no_broker(now) || fails_again ||
                                   !broker::may_have_failed_query(view, entry.asked, now));
        const bool is_lost = entry.status == Status::unknown && entry.hangs &&
                             !router.reached_by(now) && (is_none_listed || is_alone);
        all_fail = all_fail && (entry.status == Status::down || is_its_fault || is_lost);
        all_refuse = all_refuse && entry.status == Status::down && !entry.hangs;
        // A Router that has just started may know no Broker. The next query shows that.
        const bool waits = entry.hangs || probe_status(router.query, now) == ProbeStatus::down;
        is_any_untested = is_any_untested || (entry.status == Status::untested && !waits);
    }
    const auto brokers_serve = broker::is_any_serving(view, now);
    if (!all_fail || brokers_serve == false) {
        return unknown("It is not known whether a Router can pass queries to a Broker.",
                       std::move(evidence))
            .ending_alert(is_any_untested);
    }
    auto verdict = violated(
        brokers_serve ? "No Router answers queries, although Brokers serve."
                      : "No Router answers queries. It is not known whether Brokers serve.",
        std::move(evidence));
    return all_refuse ? verdict : std::move(verdict).after(hang_hold);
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
                    fmt::format("reaches the leading {}", role::display_name(role)));
    }
    return {};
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
                                fmt::format("reaches no leading {}", role::display_name(role))));
    }
    return evidence;
}

}  // namespace druidwatch::invariants::router
