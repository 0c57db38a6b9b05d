#include "analysis/paths/to_brokers.hpp"

#include <set>

#include "analysis/queries/brokers.hpp"
#include "analysis/reported_processes.hpp"
#include "cluster/discovery/announced_names.hpp"

namespace druidwatch::analysis {

using cluster::Balancer;
using cluster::Broker;
using cluster::ProbeStatus;
using cluster::Router;

namespace {

/// How the Broker was for a request that a proxy got at `asked`.
Target as_target(const Facts& facts, const Broker& broker, Monotonic asked) {
    // A Router sends queries to a dead Broker until the Broker's session has ended.
    const auto in_rotation_for = failover_budget(facts.view);
    const bool has_left =
        broker.unannounced_since && *broker.unannounced_since + in_rotation_for < asked;
    const auto in_sight =
        broker.ready.timeline().since_silence() & broker.query.timeline().since_silence();
    const bool has_just_died = broker.ready.failing_since() > asked - in_rotation_for;
    if (!has_left && (!in_sight.contains(asked) || has_just_died || fails_query(broker, facts.now)))
        return {broker.node, Target::State::fails, evidence_of(broker)};
    return {broker.node,
            serves(facts, broker) == true ? Target::State::works : Target::State::unknown};
}

/// Without any service, all Brokers. A Broker that has not told its service may have any.
std::vector<const Broker*> of_services(const cluster::NodesOfKind<Broker>& brokers,
                                       const std::set<std::string>& services) {
    std::vector<const Broker*> found;
    for (const auto& broker : brokers) {
        const auto& service = broker.service_name();
        if (services.empty() || service.empty() || services.contains(service))
            found.push_back(&broker);
    }
    return found;
}

Monotonic last_query_at(const auto& proxy) {
    return proxy.query.newest() ? proxy.query.newest()->asked.mono : Monotonic{};
}

bool has_single_hang(const auto& proxy, Monotonic now) {
    // After a query that hangs, the next one is sent 10 s later, and times out after 2 s.
    constexpr milliseconds second_query_within = 15s;
    const auto asked = last_query_at(proxy);
    return probe_status(proxy.query, now) == ProbeStatus::no_response &&
           proxy.query.failing_since() == asked && now - asked > second_query_within;
}

// Routers

/// Whether a Broker hangs and stays announced. Then Routers go on sending queries to it.
bool hangs_in_rotation(const Facts& facts, const Broker& broker, Monotonic query_asked) {
    const auto& view = facts.view;
    if (view.zookeeper && !(reported_processes(view, facts.now) && facts.ensemble->proven))
        return false;
    // ZooKeeper tells of each change. The Coordinator's list shows only the time of its request.
    // If no new list comes, a later query that fails counts instead.
    const auto* list = view.zookeeper ? nullptr : last_reported_processes(view);
    // Discovery ignores the last list of a Coordinator that has stopped leading.
    const auto is_its = [&](const auto& process) { return is_announced_as(broker, process); };
    if (list && broker.was_announced && std::ranges::none_of(list->answer->processes, is_its))
        return false;
    const auto announced_until = list ? std::max(list->asked.mono, query_asked) : facts.now;
    return broker.ready.timeline().was_accepted_while_silent() && !facts.is_down(broker) &&
           *broker.ready.failing_since() + failover_budget(view) < announced_until;
}

/// Whether each Broker in the Router's own list is known to be another one than `broker`.
bool has_dropped(const Facts& facts, const Router& router, const Broker& broker) {
    const auto is_another = [&](const std::string& name) {
        return std::ranges::any_of(facts.druid().brokers, [&](const Broker& one) {
            return &one != &broker && one.is_called(name);
        });
    };
    const auto* known = router.brokers.current(facts.now);
    return known && std::ranges::all_of(known->services, [&](const auto& service) {
               return std::ranges::all_of(service.brokers, is_another);
           });
}

/// The Brokers in the Router's list that discovery does not find, although it finds the others. On
/// Kubernetes, DNS drops a pod on a lost host, but Druid's announcement stays.
std::vector<std::string> lost_to_discovery(const Facts& facts, const Router& router) {
    const auto& brokers = facts.druid().brokers;
    const auto* known = router.brokers.current(facts.now);
    if (!known || std::ranges::any_of(brokers, &Broker::configured)) return {};
    std::vector<std::string> lost;
    for (const auto& service : known->services) {
        if (!are_recognised(brokers, service.brokers)) continue;
        std::ranges::copy_if(
            service.brokers, std::back_inserter(lost),
            [&](const std::string& name) { return !are_recognised(brokers, {name}); });
    }
    return lost;
}

/// Whether the host of `name` has watched processes, and all of them were silent after `time`. A
/// host that accepts connections is not lost.
bool was_host_silent_after(const Facts& facts, const std::string& name, Monotonic time) {
    const auto host = facts.view.host_of(name);
    bool has_process = false;
    bool were_all_silent = true;
    for_each_kind(facts.druid(), [&](const auto& nodes) {
        for (const auto& node : nodes) {
            if (facts.view.host_of(node.node) != host) continue;
            for (const auto* check : liveness_checks(node)) {
                has_process = true;
                were_all_silent &= !check->timeline().since_silence().contains(time) &&
                                   !check->timeline().was_accepted_while_silent();
            }
        }
    });
    return !host.empty() && has_process && were_all_silent;
}

bool has_query_of_data_passed(const Router& router, Monotonic since) {
    const auto* seen = router.data_queries.last_answer();
    return seen && seen->asked.mono > since &&
           std::ranges::any_of(seen->answer->by_data_source, [](const auto& one) {
               return one.second.outcome == cluster::DataQuery::Outcome::answered;
           });
}

// Load balancers

/// Whether a request has passed while this Broker gave no answer. Then another Broker got it.
bool has_passed_without(const Balancer& balancer, const Broker& broker) {
    constexpr milliseconds last_answer_arrives_within = 1s;
    const auto since = broker.ready.failing_since();
    return since && std::ranges::any_of(balancer.recent_requests, [&](const auto& request) {
               return request.passed && request.answered.mono > *since + last_answer_arrives_within;
           });
}

/// Whether the last three readiness requests before `at` failed, and none passed between the first
/// failed query and `at`. A balancer takes a Broker back only some seconds after that Broker serves
/// again.
bool had_no_broker(const Balancer& balancer, Monotonic at) {
    int failed = 0;
    for (const auto& request : balancer.recent_requests) {
        if (request.answered.mono > at) continue;
        if (request.passed)
            return failed >= 3 && request.answered.mono < balancer.query.failing_since();
        ++failed;
    }
    return failed > 0;
}

/// A Broker that does not serve, and on which the balancer may still keep the agent; else nullptr.
/// Some balancers keep each client on one Broker (`balance source` of HAProxy, `sessionAffinity:
/// ClientIP` of Kubernetes). Their checks need some time to find a Broker that hangs.
const Broker* dead_broker_of_agent(const Facts& facts, const Balancer& balancer) {
    constexpr milliseconds dead_broker_found_within = 1min;
    const auto& backends = balancer.recent_backends;
    const auto* last = balancer.answered_by.last_answer();
    if (backends.empty() || !last || facts.now >= last->answered.mono + dead_broker_found_within ||
        std::ranges::count(backends, backends.front()) != std::ssize(backends))
        return nullptr;
    for (const auto& broker : facts.druid().brokers) {
        if (broker.is_called(backends.front()) && serves(facts, broker) != true &&
            !has_passed_without(balancer, broker))
            return &broker;
    }
    return nullptr;
}

bool has_just_returned(const Broker& broker, Monotonic now) {
    const auto& timeline = broker.ready.timeline();
    const auto returned = now - balancer_finds_broker_within;
    // A frozen Broker may wake up only at the end of the request that follows its last timeout.
    return !timeline.since_restart().contains(returned) ||
           !timeline.since_silence().contains(returned - broker.ready.stale_after());
}

}  // namespace

Path path_of_request(const Facts& facts, const Balancer& balancer, Monotonic asked) {
    Path path;
    for (const auto* broker : brokers_behind(facts, balancer))
        path.to_one_of.push_back(as_target(facts, *broker, asked));
    return path;
}

Path path_of_request(const Facts& facts, const Router& router, Monotonic asked) {
    Path path;
    for (const auto* broker : brokers_behind(facts, router)) {
        auto& target = path.to_one_of.emplace_back(as_target(facts, *broker, asked));
        if (target.state == Target::State::fails && hangs_in_rotation(facts, *broker, asked) &&
            !has_dropped(facts, router, *broker))
            target.state = Target::State::hangs_in_use;
    }
    for (auto& name : lost_to_discovery(facts, router))
        path.to_one_of.push_back({std::move(name), Target::State::fails});
    return path;
}

Path path_of_query(const Facts& facts, const Balancer& balancer) {
    auto path = path_of_request(facts, balancer, last_query_at(balancer));
    path.source_was_in_outage = had_no_broker(balancer, last_query_at(balancer));
    path.is_single_hang = has_single_hang(balancer, facts.now);
    return path;
}

Path path_of_query(const Facts& facts, const Router& router) {
    if (router.knows_no_broker(facts.now)) return {.source_has_no_target = true};
    auto path = path_of_request(facts, router, last_query_at(router));
    path.is_second_error = probe_status(router.query, facts.now) != ProbeStatus::no_response &&
                           router.query.failing_since().value_or(facts.now) < last_query_at(router);
    path.is_single_hang = has_single_hang(router, facts.now);
    return path;
}

bool may_wait_for_lost_broker(const Facts& facts, const Router& router) {
    const auto* known = router.brokers.current(facts.now);
    const auto since = router.query.failing_since();
    if (!known || !since || facts.now - *since > failover_budget(facts.view)) return false;
    const auto is_lost = [&](const std::string& name) {
        return was_host_silent_after(facts, name, *since);
    };
    const auto may_serve = [&](const std::string& name) {
        return !are_recognised(facts.druid().brokers, {name}) && !is_lost(name);
    };
    const bool has_passed = has_query_of_data_passed(router, *since);
    return std::ranges::any_of(known->services, [&](const auto& service) {
        return service.brokers.size() > 1 && std::ranges::any_of(service.brokers, may_serve) &&
               (has_passed || std::ranges::any_of(service.brokers, is_lost));
    });
}

Path path_of_readiness(const Facts& facts, const Balancer& balancer) {
    using enum Target::State;
    // Only a balancer that answers can be waiting for its checks.
    const auto* failure = balancer.ready.failure(facts.now);
    const bool answers =
        balancer.ready.current(facts.now) || (failure && is_server_error(*failure));
    Path path;
    bool does_any_serve = false;
    for (const auto* broker : brokers_behind(facts, balancer)) {
        if (serves(facts, *broker) == true) {
            does_any_serve = true;
            const bool is_awaited = answers && has_just_returned(*broker, facts.now);
            path.to_one_of.push_back({broker->node, is_awaited ? has_returned : works});
        } else if (facts.status_of(*broker).check == ProbeStatus::no_response) {
            path.to_one_of.push_back({broker->node, being_dropped});
        }
    }
    if (const auto* dead = does_any_serve ? dead_broker_of_agent(facts, balancer) : nullptr)
        path.to_one_of = {{dead->node, fails}};
    return path;
}

Path path_of_some_requests(const Facts& facts, const Balancer& balancer) {
    Path path;
    for (const auto* broker : brokers_behind(facts, balancer)) {
        const auto* window = facts.view.recent_failures.window(Tier::broker, broker->node,
                                                               cluster::Signal::liveness);
        const bool has_failed = window && window->last_failed_at().mono >=
                                              balancer.recent_requests.back().answered.mono;
        path.to_one_of.push_back({broker->node, has_failed || serves(facts, *broker) == false
                                                    ? Target::State::fails
                                                    : Target::State::works});
    }
    return path;
}

bool has_answered(const Broker& broker, const Backends& recent_backends) {
    return std::ranges::any_of(recent_backends,
                               [&](const auto& name) { return broker.is_called(name); });
}

bool are_recognised(const cluster::NodesOfKind<Broker>& brokers, const Backends& recent_backends) {
    return std::ranges::any_of(
        brokers, [&](const Broker& broker) { return has_answered(broker, recent_backends); });
}

std::vector<const Broker*> brokers_behind(const cluster::NodesOfKind<Broker>& brokers,
                                          const Backends& recent_backends) {
    std::set<std::string> services;
    for (const auto& broker : brokers) {
        if (has_answered(broker, recent_backends)) services.insert(broker.service_name());
    }
    return of_services(brokers, services);
}

std::vector<const Broker*> brokers_behind(const Facts& facts, const Balancer& balancer) {
    return brokers_behind(facts.druid().brokers,
                          {balancer.recent_backends.begin(), balancer.recent_backends.end()});
}

bool is_used_by(const Router& router, const Broker& broker, Monotonic now) {
    const auto* list = router.brokers.current(now);
    return list && std::ranges::any_of(list->services, [&](const auto& service) {
               return has_answered(broker, service.brokers);
           });
}

std::vector<const Broker*> brokers_behind(const Facts& facts, const Router& router) {
    std::set<std::string> services;
    if (const auto* known = router.brokers.last_answer()) {
        for (const auto& service : known->answer->services) services.insert(service.name);
    }
    return of_services(facts.druid().brokers, services);
}

}  // namespace druidwatch::analysis
