#include <algorithm>

#include "analysis/queries/brokers.hpp"
#include "analysis/queries/entry_points.hpp"
#include "analysis/queries/query_faults.hpp"
#include "cluster/discovery/node_list.hpp"
#include "invariants/queries/balancer.hpp"
#include "invariants/queries/data_sources.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

// The way of a query: load balancers, Routers and Brokers.

namespace {

constexpr auto no_queries = "Queries would fail.";

/// Judges nodes that can replace each other. Returns whether one of them goes on serving.
bool judge_alike(Stop& stop, std::string_view kind, auto&& nodes, auto serves) {
    std::vector<std::string> others;
    std::size_t stopped = 0;
    int serving = 0;
    for (const auto& node : nodes) {
        if (stop.has(node.node)) {
            ++stopped;
        } else {
            others.push_back(node.node);
        }
        if (serves(node)) ++serving;
    }
    if (serving > 0) {
        stop.note_spares(kind, serving - 1);
    } else if (others.empty()) {
        stop.lose_tier(fmt::format("No {} would be left.", kind), no_queries, stopped,
                       nodes.front().configured);
    } else {
        stop.wait_for(others, fmt::format("No other {} serves.", kind), no_queries);
    }
    return serving > 0;
}

/// A load balancer takes a node back only after some checks.
void judge_rotation(Stop& stop) {
    const auto stops = [&](const std::string& name) { return stop.has(name); };
    const auto is_known = [&](const std::string& name) {
        return std::ranges::any_of(node_list(*stop.before.view.druid).processes,
                                   [&](const auto& one) { return one.is_called(name); });
    };
    for (const auto& [balancer, backends] : stop.details.behind_balancers) {
        if (stops(balancer)) continue;
        if (std::ranges::none_of(backends, is_known)) {
            stop.note(fmt::format("Not checked: whether {} sends requests to the other nodes.",
                                  balancer));
        } else if (std::ranges::all_of(backends, stops)) {
            stop.object(
                {Outcome::not_now,
                 fmt::format("{} has sent requests only to nodes that would stop.", balancer),
                 no_queries, "Wait until it uses another node.", Risk::sticky_balancer});
        }
    }
}

void judge_routes_to_brokers(Stop& stop) {
    const auto stops = [&](const auto& name) { return stop.has(name); };
    for (const auto& router : stop.after.druid().routers) {
        const auto* known = router.brokers.current(stop.now);
        if (known && std::ranges::any_of(known->services, [&](const auto& one) {
                return !one.brokers.empty() && std::ranges::all_of(one.brokers, stops);
            }))
            stop.wait_for({router.node},
                          fmt::format("Router {} knows no other Broker.", router.node), no_queries);
    }
}

/// Without SQL, it counts that the node runs.
auto passes_queries(const Stop& stop) {
    return [&stop](const auto& node) {
        using enum analysis::EntryPoint::Outcome;
        const auto outcome = analysis::entry_point(stop.after, node).outcome;
        return outcome == answers || (outcome == untested && node.query.current(stop.now));
    };
}

}  // namespace

void judge_brokers(Stop& stop) {
    const auto& brokers = stop.after.druid().brokers;
    std::set<std::string> services;
    for (const auto& broker : brokers) {
        if (stop.has(broker.node)) services.insert(broker.service_name());
    }
    const auto more = analysis::unwatched_brokers(stop.before.view, stop.now);
    if (more && std::ranges::all_of(brokers, [&](const auto& one) { return stop.has(one.node); }))
        return stop.object({Outcome::unknown, more->said + "."});
    const auto unusable = analysis::unusable_brokers(stop.before);
    const auto lacks_data = [&](const cluster::Broker& broker) {
        return unusable.contains(broker.node) ||
               invariants::data_sources::fails_at(stop.before, broker).state ==
                   invariants::State::violated;
    };
    // A Broker that fails a data source replaces only one that does the same.
    const bool is_data_needed = std::ranges::any_of(
        stop.before.druid().brokers,
        [&](const auto& one) { return stop.has(one.node) && !lacks_data(one); });
    for (const auto& service : services) {
        // A Broker that is down may not have reported its service.
        const auto may_have_it = [&](const auto& one) {
            return service.empty() || one.service_name().empty() || one.service_name() == service;
        };
        const auto serves = [&](const auto& one) {
            return analysis::serves(stop.after, one) == true &&
                   !(is_data_needed && lacks_data(one)) &&
                   (service.empty() || one.service_name() == service);
        };
        if (!judge_alike(stop,
                         std::ranges::all_of(brokers, may_have_it) ? "Broker" : service + " Broker",
                         brokers | std::views::filter(may_have_it), serves))
            return;
    }
    judge_routes_to_brokers(stop);
    judge_rotation(stop);
}

void judge_routers(Stop& stop) {
    if (judge_alike(stop, "Router", stop.after.druid().routers, passes_queries(stop)))
        judge_rotation(stop);
}

void judge_balancers(Stop& stop) {
    judge_alike(stop, "load balancer", stop.after.druid().balancers, passes_queries(stop));
}

}  // namespace druidwatch::stopping
