#include "invariants/queries/router.hpp"

#include <fmt/format.h>

#include "analysis/masters/leader_routes.hpp"
#include "analysis/queries/entry_points.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "cluster/discovery/announced_names.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "invariants/outage.hpp"
#include "invariants/queries/broker.hpp"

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
                         return fmt::format("isLeader of the {} through it: {}", display_name(role),
                                            leads ? "yes" : "no");
                     });
    }
    return list;
}

std::string why_route_is_unclear(const Router& router, Monotonic now) {
    for (const auto& history : router.routed_leader) {
        if (!history.failure(now)) continue;
        return fmt::format("It is not known whether {} reaches the leaders.{}", router.node,
                           last_error(router.node, history, now));
    }
    return fmt::format("{} was not asked whether it reaches the leaders.", router.node);
}

/// nullopt if the Router neither forwards SQL nor lists its Brokers.
std::optional<Verdict> broker_route_of(const Facts& facts, const Router& router) {
    const auto now = facts.now;
    auto entry = entry_point(facts, router);
    auto missing = router.services_without_broker(now);
    std::erase_if(missing, [&](const auto& service) {
        return !broker::is_fault_of_router(facts, router, service);
    });
    if (missing.empty() && entry.outcome != EntryPoint::Outcome::fails) {
        if (entry.outcome == EntryPoint::Outcome::answers) return holds();
        const bool has_no_sql =
            entry.outcome == EntryPoint::Outcome::untested && router.query.current(now);
        if (has_no_sql && router.brokers.current(now)) return holds();
        if (has_no_sql && is_switched_off(router.brokers.failure(now))) return {};
        return unknown(fmt::format("It is not known whether queries pass through {}.{}",
                                   router.node, last_error(router.node, router.query, now)),
                       std::move(entry.evidence));
    }
    if (broker::is_any_serving(facts) != true) {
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
    const auto blamed = blame(entry.path);
    if (!blamed.excuses_source()) {
        return violated(fmt::format("Queries through Router {} fail, although Brokers serve.",
                                    router.node),
                        std::move(entry.evidence))
            .proved_by(router.query);
    }
    append(entry.evidence, blamed.target.evidence);
    if (blamed.culprit == Culprit::kept_target) {
        return violated(fmt::format("Queries through Router {} hang. It may send them to Broker "
                                    "{}, which hangs but is still announced.",
                                    router.node, blamed.target.node),
                        std::move(entry.evidence));
    }
    return unknown(fmt::format("A query through {} failed, perhaps at a Broker.", router.node),
                   std::move(entry.evidence));
}

Service routers(const Facts& facts) {
    using enum EntryPoint::Outcome;
    const auto now = facts.now;
    Service service{.evidence = names_without_address(facts.view, Tier::router, now)};
    for (const auto& router : facts.druid().routers) {
        const auto entry = entry_point(facts, router);
        // Without SQL, it counts that the Router runs and has Brokers.
        if (entry.outcome == answers || (entry.outcome == untested && router.query.current(now)))
            return {holds()};
        append(service.evidence, entry.evidence);
        auto& status = service.candidates.emplace_back(facts.status_of(router));
        if (entry.outcome == fails && blame(entry.path).stops_source)
            status.status = Status::failing;
        if (entry.outcome == down && !entry.hangs)
            status.status = Status::down;  // it says so itself
        // A Router that has just started may know no Broker. The next query shows that.
        const bool waits = entry.hangs || probe_status(router.query, now) == ProbeStatus::down;
        service.ends_alert_if_unclear |= entry.outcome == untested && !waits;
    }
    auto& says = service.says;
    const auto do_brokers_serve = broker::is_any_serving(facts);
    says.down = says.failing =
        do_brokers_serve == true
            ? "No Router answers queries, although Brokers serve."
            : "No Router answers queries. It is not known whether Brokers serve.";
    says.silent = "No Router has answered";
    says.unclear = "It is not known whether a Router can pass queries to a Broker.";
    if (service.candidates.empty()) {
        service.may_have_unknown_nodes = service.evidence.empty();
        says.unclear = why_none_is_watched(facts.view, Tier::router, "Router", now);
    }
    if (do_brokers_serve != true && broker::explains_entry_point(facts, service.best_status()))
        service.is_explained_elsewhere = true;
    return service;
}

}  // namespace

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
                broken.push_back(display_name(role));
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

Verdicts no_broker_route(const Facts& facts) {
    Verdicts verdicts;
    for (const auto& router : facts.druid().routers) {
        if (auto verdict = broker_route_of(facts, router))
            verdicts.push_back(std::move(*verdict).of(router.node));
    }
    return verdicts;
}

Verdict none_serving(const Facts& facts) { return outage(routers(facts), facts.now); }

}  // namespace druidwatch::invariants::router
