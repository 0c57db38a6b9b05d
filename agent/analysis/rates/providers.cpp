#include "analysis/rates/providers.hpp"

#include <algorithm>
#include <set>

#include "analysis/paths/to_brokers.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/rates/failure_causes.hpp"
#include "analysis/reported_processes.hpp"

namespace druidwatch::analysis::providers {

namespace {

using cluster::Signal;

std::vector<std::string> names_of(const auto& nodes) {
    std::vector<std::string> names;
    names.reserve(nodes.size());
    for (const auto& one : nodes) names.push_back(one.node);
    return names;
}

/// Whether this check for the node's work succeeds now, and nearly always.
template <class T>
bool works_steadily(const Facts& facts, Tier tier, const std::string& node,
                    const cluster::ObservationHistory<T>& work) {
    const auto fails = [&](Signal signal) {
        const auto* window = facts.view.recent_failures.window(tier, node, signal);
        return window && window->rate(facts.now, 30s).share >= 0.1;
    };
    return work.current(facts.now) && !fails(Signal::work) && !fails(Signal::liveness);
}

/// Whether the node gives this agent no answers at times, while `other_way` to it never fails.
template <class T>
bool is_always_reached_by(const cluster::ObservationHistory<T>& other_way, const Facts& facts,
                          Tier tier, const std::string& node) {
    const auto* window = facts.view.recent_failures.window(tier, node, Signal::liveness);
    if (!window || window->last_failure().http_status != 0) return false;
    const auto failures = other_way.timeline().failures().last_hour(facts.now);
    return other_way.current(facts.now) &&
           (failures.empty() || facts.now - failures.front().last.mono > recent_span);
}

/// Whether the request after an error always passes. A load balancer takes its Brokers in turn, so
/// then only one of several Brokers fails. The agent's requests for the readiness take turns, too.
/// So each second query of the agent may meet that Broker, however many Brokers there are.
bool fails_in_turns(const cluster::OutcomeWindow& window, Monotonic now) {
    const auto rate = window.rate(now, 1min);
    return window.last_failure().http_status != 0 && rate.runs >= 4 &&
           rate.repeated_failures <= rate.runs;
}

/// Whether some requests for the readiness time out, but most pass, as if one of three Brokers
/// hangs. Two queries that hang there hold back all later ones, so their share is much too high.
bool do_only_some_hang(const Facts& facts, const std::string& balancer) {
    const auto* window =
        facts.view.recent_failures.window(Tier::balancer, balancer, Signal::liveness);
    if (!window || window->last_failure().reason != Reason::timed_out) return false;
    const auto rate = window->rate(facts.now, 1min);
    // The share is one of time. If every third request times out, it is about 0.2.
    return rate.runs >= 4 && rate.share < 0.3;
}

bool does_any_pass_queries(const Facts& facts, const auto& entry_points) {
    return std::ranges::any_of(entry_points, [&](const auto& one) {
        return works_steadily(facts, one.kind.tier, one.node, one.query) &&
               *one.query.current(facts.now) != cluster::QueryResult::not_found;
    });
}

/// Whether the Broker fails each query, and still gets queries: it is ready, or it is down and a
/// Router has not dropped it in time.
bool fails_in_use(const Facts& facts, const cluster::Broker& broker) {
    const auto fails_steadily = [&](Signal signal) {
        const auto* window = facts.view.recent_failures.window(Tier::broker, broker.node, signal);
        return window && window->fails_steadily();
    };
    if (broker.ready.current(facts.now)) return fails_steadily(Signal::work);
    const auto status = facts.status_of(broker);
    const auto uses_it = [&](const auto& one) { return is_used_by(one, broker, facts.now); };
    return status.status == Status::down && fails_steadily(Signal::liveness) &&
           facts.now - status.since > failover_budget(facts.view) &&
           std::ranges::any_of(facts.druid().routers, uses_it);
}

}  // namespace

ProviderGroups members(const Facts& facts, Tier tier, const std::string&) {
    const auto& all = facts.view.zookeeper->members;
    // Each new session is a write that a quorum has committed.
    return {{tier, names_of(all), std::ranges::any_of(all, [&](const auto& member) {
                 return works_steadily(facts, tier, member.node, member.new_session);
             })}};
}

ProviderGroups primary(const Facts& facts, Tier tier, const std::string&) {
    const auto& store = facts.store();
    const auto* writable = store.primary(facts.now);
    if (!writable && !store.interruption) return {};
    const auto& node = writable ? writable->node : store.interruption->node;
    const auto leads_to_primary = [&](const cluster::DatabaseNode& host) {
        return is_always_reached_by(host.state, facts, tier, node) &&
               host.state.current(facts.now)->writable;
    };
    return {{tier,
             {node},
             store.endpoint && std::ranges::any_of(store.endpoint->hosts, leads_to_primary)}};
}

ProviderGroups leader(const Facts& facts, Tier tier, const std::string&) {
    const auto role = cluster::role_of(tier);
    const auto& node = facts.druid().history_of(role).leader;
    const auto reaches_leader = [&](const cluster::Router& router) {
        const auto& routed = router.routed_leader[static_cast<std::size_t>(role)];
        return is_always_reached_by(routed, facts, tier, node) && *routed.current(facts.now);
    };
    return {{tier, {node}, std::ranges::any_of(facts.druid().routers, reaches_leader)}};
}

ProviderGroups brokers(const Facts& facts, Tier tier, const std::string&) {
    const auto& druid = facts.druid();
    std::vector<const cluster::Broker*> in_use;
    std::set<std::string> services;
    for (const auto& broker : druid.brokers) {
        if (facts.is_down(broker) && has_ended_normally(facts.view, broker)) continue;
        in_use.push_back(&broker);
        services.insert(broker.service_name());
    }
    if (services.size() > 1) services.erase("");

    const bool does_a_balancer_work = does_any_pass_queries(facts, druid.balancers);
    // With several values of druid.service, an entry point shows only one of them.
    const bool is_refuted = services.size() == 1 &&
                            (does_a_balancer_work || does_any_pass_queries(facts, druid.routers));
    ProviderGroups groups;
    for (const auto& service : services) {
        groups.push_back({.tier = tier, .is_refuted = is_refuted});
        for (const auto* broker : in_use) {
            if (broker->service_name() == service || broker->service_name().empty())
                groups.back().nodes.push_back(broker->node);
        }
    }

    // If most Brokers fail steadily, the errors come and go only for users.
    const auto failing = std::ranges::count_if(
        in_use, [&](const cluster::Broker* broker) { return fails_in_use(facts, *broker); });
    if (2 * failing > std::ssize(in_use)) {
        groups.push_back({Tier::balancer, names_of(druid.balancers)});
        // A load balancer stops using a Broker that is down, even if the Routers don't.
        groups.push_back({Tier::router, names_of(druid.routers), does_a_balancer_work});
    }
    return groups;
}

ProviderGroups proxies(const Facts& facts, Tier tier, const std::string& node) {
    Providers group{tier, node.empty() ? names_of(facts.druid().routers) : std::vector{node}};
    const auto has_own_failures = [&](const std::string& name) {
        if (tier == Tier::balancer && do_only_some_hang(facts, name)) return false;
        const auto* failures = facts.view.recent_failures.of(tier, name);
        return failures && std::ranges::any_of(failures->windows, [&](const auto& one) {
                   const auto& window = *one.second;
                   if (tier == Tier::balancer && fails_in_turns(window, facts.now)) return false;
                   const bool needs_no_broker =
                       one.first == std::pair(Tier::router, Signal::liveness);
                   return window.rate(facts.now, 20s).runs > 0 &&
                          (needs_no_broker || !do_brokers_explain(facts, name, window));
               });
    };
    group.is_refuted =
        2 * std::ranges::count_if(group.nodes, has_own_failures) <= std::ssize(group.nodes);
    return {std::move(group)};
}

ProviderGroups none(const Facts&, Tier, const std::string&) { return {}; }

}  // namespace druidwatch::analysis::providers
