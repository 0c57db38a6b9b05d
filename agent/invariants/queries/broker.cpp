// The rows about all Brokers together. Those about one Broker are in broker_nodes.cpp.
#include "invariants/queries/broker.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/queries/entry_points.hpp"
#include "analysis/reported_processes.hpp"
#include "invariants/outage.hpp"

namespace druidwatch::invariants::broker {
namespace {

using cluster::Broker;
using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::ProbeStatus;

/// The druid.service of all Brokers in the configuration that Druid ships.
constexpr std::string_view usual_service = "druid/broker";

/// The Brokers of one druid.service. A Router chooses among Brokers by their service.
struct Group {
    std::string service;  ///< empty if its only Broker does not tell it
    int serving = 0;
    bool is_down = false;  ///< it is certain that no Broker of it serves
    std::vector<std::string> unclear;
    std::vector<const Broker*> brokers;

    EvidenceList evidence() const {
        EvidenceList all;
        for (const auto* one : brokers) append(all, evidence_of(*one));
        return all;
    }
};

/// Groups the Brokers by service. If any Broker has another service than the usual one, a Broker
/// that does not tell its service may belong to any group, or be the only one of its service.
std::vector<Group> groups_of(const Facts& facts) {
    const auto& brokers = facts.druid().brokers;
    const bool may_differ = std::ranges::any_of(brokers, [](const Broker& broker) {
        return !broker.service_name().empty() && broker.service_name() != usual_service;
    });
    std::vector<Group> groups;
    std::vector<std::string> of_any_group;
    for (const auto& broker : brokers) {
        const auto service = may_differ ? broker.service_name() : std::string(usual_service);
        auto group =
            service.empty() ? groups.end() : std::ranges::find(groups, service, &Group::service);
        if (group == groups.end()) {
            group = groups.insert(group, {.service = service, .is_down = true});
        }
        group->brokers.push_back(&broker);
        const auto serving = serves(facts, broker);
        if (serving == true) ++group->serving;
        group->is_down = group->is_down && serving == false;
        if (!serving || service.empty()) group->unclear.push_back(broker.node);
        if (serving != false && service.empty()) of_any_group.push_back(broker.node);
    }
    for (auto& group : groups) {
        if (group.service.empty()) continue;
        std::ranges::copy(of_any_group, std::back_inserter(group.unclear));
    }
    return groups;
}

/// "Broker", or "Broker of druid/broker-hot" if there are several groups.
std::string display_name(const Group& group, const std::vector<Group>& groups) {
    return groups.size() == 1 || group.service.empty() ? "Broker" : "Broker of " + group.service;
}

/// Applies `rule` to each group and returns the worst verdict.
template <class Rule>
Verdict worst_of(const std::vector<Group>& groups, const Rule& rule) {
    auto worst = holds();
    for (const auto& group : groups) {
        auto verdict = rule(group);
        const bool is_worse = verdict.state == State::violated
                                  ? worst.state != State::violated
                                  : verdict.state == State::unknown && worst.state == State::holds;
        if (is_worse) worst = std::move(verdict);
    }
    return worst;
}

std::string why_unclear(const Group& group) {
    return group.service.empty()
               ? fmt::format("{} does not tell its druid.service.", group.unclear.front())
               : fmt::format("It is not known whether {} can serve.", enumerate(group.unclear));
}

bool does_any_serve(const std::vector<Group>& groups) {
    return std::ranges::any_of(groups, [](const Group& group) { return group.serving > 0; });
}

/// If no Broker serves the agent: an entry point that has answered a query since the last of them
/// failed. Then the agent can't reach the Brokers, or does not know all, but users are served.
std::optional<EntryPoint> serves_users_only(const Facts& facts, const std::vector<Group>& groups) {
    if (does_any_serve(groups)) return {};
    std::optional<Monotonic> since;
    for (const auto& broker : facts.druid().brokers) {
        const auto of_readiness = broker.ready.failing_since();
        since = std::max(since, of_readiness ? of_readiness : broker.query.failing_since());
    }
    if (!since && !groups.empty()) return {};
    return answering_entry_point(facts, cluster::Epoch(since));
}

/// Whether a ready Broker answers through a balancer at which the agent can't try a query.
bool is_any_ready_behind_balancer(const Facts& facts) {
    return std::ranges::any_of(facts.druid().balancers, [&](const cluster::Balancer& balancer) {
        const auto entry = entry_point(facts, balancer);
        return entry.outcome == EntryPoint::Outcome::untested && !entry.hangs;
    });
}

/// A service to which a Router sends queries, and of which nobody knows a Broker. Only Routers tell
/// of a service whose Brokers all died before the agent started.
std::optional<Verdict> service_without_broker(const Facts& facts) {
    for (const auto& router : facts.druid().routers) {
        for (const auto& service : router.services_without_broker(facts.now)) {
            if (is_fault_of_router(facts, router, service)) continue;
            return violated(fmt::format("Router {} has no Broker for {}, so Druid does not answer "
                                        "the queries for it.",
                                        router.node, service),
                            {said(router.node, *router.healthy.newest(), service + ": no Broker")})
                .after(hang_hold);
        }
    }
    return {};
}

/// Whether a Router says that it has a Broker for each service to which it sends queries.
bool does_a_router_have_all_brokers(const ClusterView& view, Monotonic now) {
    return std::ranges::any_of(view.druid->routers, [&](const auto& router) {
        return router.healthy.current(now) && router.brokers.current(now) &&
               router.services_without_broker(now).empty();
    });
}

/// Whether a Router lists a Broker that the agent does not watch, and has refused no query. Only
/// the next query shows whether that Broker serves. The last one may still wait for a lost host.
bool may_unwatched_broker_serve(const Facts& facts) {
    const auto is_watched = [&](const std::string& name) {
        return std::ranges::any_of(facts.druid().brokers,
                                   [&](const Broker& broker) { return broker.is_called(name); });
    };
    for (const auto& router : facts.druid().routers) {
        const auto* known = router.brokers.current(facts.now);
        const auto entry = entry_point(facts, router);
        const bool may_answer = entry.outcome == EntryPoint::Outcome::answers || entry.hangs;
        if (!known || !may_answer) continue;
        for (const auto& service : known->services) {
            if (!std::ranges::all_of(service.brokers, is_watched)) return true;
        }
    }
    return false;
}

/// Adds what users get, if no Broker serves the agent.
void add_entry_points(Service& service, const Facts& facts) {
    std::vector<std::string> failing;
    bool do_all_hang = true;
    for (const auto& entry : entry_points(facts)) {
        if (entry.outcome != EntryPoint::Outcome::fails || entry.path.is_single_hang) continue;
        failing.push_back(entry.process->node);
        do_all_hang = do_all_hang && entry.hangs;
        append(service.users_fail, entry.evidence);
    }
    service.do_users_wait = do_all_hang;
    service.says.users_fail =
        fmt::format("Druid answers no queries through {}, and no Broker answers this agent.",
                    enumerate(failing));
    if (!is_any_ready_behind_balancer(facts)) return;
    if (service.may_have_unknown_nodes) service.users_fail.clear();
    for (auto& one : service.candidates) {
        if (is_unclear(one.status)) one.status = Status::answers;
    }
}

/// The service if the agent knows no Broker.
Service unknown_brokers(const Facts& facts) {
    const auto& view = facts.view;
    Service service{.evidence = names_without_address(view, Tier::broker, facts.now)};
    auto& says = service.says;
    if (!service.evidence.empty()) {
        const auto& name = service.evidence.front();
        says.down =
            name.who == cluster::KubernetesView::node
                ? fmt::format("No Broker runs: {}.", name.said)
                : fmt::format("{} has no address. No Broker is ready, or the name is wrong.",
                              name.who);
    } else if (are_brokers_missing(view) && reported_processes(view, facts.now)) {
        const auto& reported = *last_reported_processes(view);
        const auto historicals = enumerate_some(names_of_kind(*reported.answer, "HISTORICAL"));
        says.down = "Druid runs without a Broker, so it answers no queries.";
        // A Broker that has lost ZooKeeper goes on serving, until its view of the segments is too
        // old. With this file, the agent may ask nobody whether that is so.
        if (!view.druid->looks_for_brokers && entry_points(facts).empty()) {
            says.down = "Druid announces no Broker, so Routers find none.";
            service.hold = unannounced_hold;
        }
        service.evidence = {said(view.zookeeper ? "announcements" : "the leading Coordinator",
                                 reported, fmt::format("Historicals: {}; no Broker", historicals))};
    }
    service.may_have_unknown_nodes = says.down.empty();
    says.unclear = why_none_is_watched(view, Tier::broker, "Broker", facts.now);
    service.ends_alert_if_unclear = is_any_ready_behind_balancer(facts);
    add_entry_points(service, facts);
    return service;
}

/// The service of one group. The entry points say nothing about it while another group serves.
Service brokers(const Facts& facts, const Group& group, const std::vector<Group>& groups) {
    const bool is_spare = group.is_down && group.service.empty() &&
                          does_a_router_have_all_brokers(facts.view, facts.now);
    if (group.serving > 0 || is_spare) return {holds()};
    const bool others_serve = does_any_serve(groups);
    const auto title = display_name(group, groups);
    const auto loss =
        others_serve ? "the queries for this service fail" : "Druid answers no queries";
    Service service{
        .evidence = group.evidence(),
        .says = {.down = fmt::format("No {} is ready and answers SELECT 1: {}.", title, loss),
                 .failing = fmt::format("Every {} hangs, fails or is down: {}.", title, loss),
                 .silent = fmt::format("No {} has answered", title),
                 .unclear = why_unclear(group)}};
    if (may_unwatched_broker_serve(facts)) service.hold = hang_hold;
    for (const auto& broker : facts.druid().brokers) {
        // A Broker that does not tell its service may belong to any group.
        const bool is_member = std::ranges::count(group.brokers, &broker) > 0;
        if (!is_member && !broker.service_name().empty() && !group.service.empty()) continue;
        auto& status = service.candidates.emplace_back(facts.status_of(broker));
        if (status.status != Status::answers) continue;
        const auto query = probe_status(broker.query, facts.now);
        if (serves(facts, broker) == false) status.status = Status::down;
        // It may only be busy.
        if (query == ProbeStatus::no_response && *broker.ready.current(facts.now))
            service.hold = hang_hold;
        service.ends_alert_if_unclear |=
            query == ProbeStatus::not_allowed && status.status != Status::down;
    }
    if (!others_serve) add_entry_points(service, facts);
    return service;
}

}  // namespace

bool is_fault_of_router(const Facts& facts, const cluster::Router& router,
                        const std::string& service) {
    // With a wrong druid.router.defaultBrokerServiceName, it looks for a service that nobody has.
    if (router.knows_no_broker(facts.now)) return true;
    const auto has_service = [&](const cluster::Router& other) {
        const auto* known = other.brokers.current(facts.now);
        return known && std::ranges::any_of(known->services, [&](const auto& one) {
                   return one.name == service && !one.brokers.empty();
               });
    };
    return std::ranges::any_of(facts.druid().routers, has_service) ||
           std::ranges::any_of(facts.druid().brokers, [&](const Broker& broker) {
               return broker.service_name() == service && serves(facts, broker) == true;
           });
}

std::optional<bool> is_any_serving(const Facts& facts) {
    const auto is_serving = [&](const Broker& broker) { return serves(facts, broker) == true; };
    if (std::ranges::any_of(facts.druid().brokers, is_serving)) return true;
    const auto state = none_serving(facts).state;
    return state == State::unknown ? std::nullopt : std::optional(state == State::holds);
}

bool explains_entry_point(const Facts& facts, Status status) {
    const auto verdict = none_serving(facts);
    return verdict.state == State::violated && (!verdict.lacks_witness || status < Status::failing);
}

std::optional<int> fewest_serving(const Facts& facts) {
    if (const auto all = none_serving(facts); all.state == State::violated && !all.lacks_witness)
        return 0;
    const auto groups = groups_of(facts);
    if (!does_any_serve(groups)) return {};
    const bool is_known =
        std::ranges::all_of(groups, [](const Group& group) { return group.unclear.empty(); });
    if (!is_known) return {};
    const auto fewest = std::ranges::min(groups | std::views::transform(&Group::serving));
    if (fewest == 1 && unwatched_brokers(facts.view, facts.now)) return {};
    return fewest;
}

Verdict none_serving(const Facts& facts) {
    const auto groups = groups_of(facts);
    if (auto entry = serves_users_only(facts, groups)) {
        auto text = fmt::format("Queries through {} are answered.", entry->process->node);
        return service_without_broker(facts).value_or(
            holds_by_witness(std::move(text), std::move(entry->evidence)));
    }
    if (groups.empty()) return outage(unknown_brokers(facts), facts.now);
    auto verdict = worst_of(groups, [&](const Group& group) {
        return outage(brokers(facts, group, groups), facts.now);
    });
    if (verdict.state == State::violated) return verdict;
    return service_without_broker(facts).value_or(std::move(verdict));
}

Verdict no_redundancy(const Facts& facts) {
    const auto& brokers = facts.druid().brokers;
    const auto replaced = std::ranges::find_if(brokers, [&](const Broker& broker) {
        return may_be_replaced(facts.view, broker, broker.ready, facts.now);
    });
    const auto groups = groups_of(facts);
    if (auto entry = serves_users_only(facts, groups)) {
        const auto works = fmt::format("Queries through {} are answered", entry->process->node);
        if (!std::ranges::all_of(groups, &Group::is_down) || replaced != brokers.end()) {
            return unknown(works + ", but this agent can't check the Brokers.",
                           std::move(entry->evidence));
        }
        for (const auto& group : groups) append(entry->evidence, group.evidence());
        return violated(works + ", but every watched Broker fails this agent's requests.",
                        std::move(entry->evidence));
    }
    return worst_of(groups, [&](const Group& group) {
        if (group.serving > 1) return holds();
        const auto title = display_name(group, groups);
        if (!group.unclear.empty()) return unknown(why_unclear(group), group.evidence());
        if (replaced != brokers.end())
            return unknown(fmt::format("A new Broker may have replaced {}.", replaced->node),
                           group.evidence());
        if (group.serving == 0)
            return violated(fmt::format("No {} serves.", title), group.evidence());
        if (!facts.druid().knows_all_masters)
            return unknown("The agent does not know yet which Brokers there are.",
                           group.evidence());
        if (auto others = unwatched_brokers(facts.view, facts.now))
            return unknown("Druid has Brokers that are not watched.", {*std::move(others)});
        return violated(
            fmt::format("Only one {} serves. If it fails, Druid answers no queries.", title),
            group.evidence());
    });
}

}  // namespace druidwatch::invariants::broker
