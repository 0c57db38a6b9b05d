#include "invariants/queries/balancer.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/paths/to_brokers.hpp"
#include "analysis/queries/entry_points.hpp"
#include "invariants/node_down.hpp"
#include "invariants/outage.hpp"
#include "invariants/queries/broker.hpp"

namespace druidwatch::invariants::balancer {

using cluster::Balancer;
using cluster::EvidenceList;

namespace {

constexpr std::ptrdiff_t failures_that_count = 2;
constexpr milliseconds newest_failure_within = 7s;  // a reload drops the request that waits
constexpr milliseconds newest_pass_within = 7s;
constexpr std::ptrdiff_t timeouts_in_a_row = 3;  // may take longer than that without fast polling

std::string counted(const Balancer& balancer, std::ptrdiff_t failed) {
    return fmt::format("{} of the last {} requests through it failed", failed,
                       balancer.recent_requests.size());
}

/// "still sends requests to Broker b1:8082, which fails them"
std::string why_some_fail(const Facts& facts, const Balancer& balancer) {
    const auto blamed = blame(path_of_some_requests(facts, balancer));
    if (blamed.excuses_source())
        return fmt::format("still sends requests to Broker {}, which fails them",
                           blamed.target.node);
    return blamed.culprit == Culprit::source
               ? "fails requests although each watched Broker behind it answers"
               : "fails requests, by itself or at a Broker";
}

/// Whether several requests have failed before the last one that passed. Later failures don't
/// count, because the balancer may be down since then.
bool fails_now_and_then(const Balancer& balancer) {
    const auto& requests = balancer.recent_requests;
    const auto newest_pass = std::ranges::find(requests, true, &cluster::BalancerRequest::passed);
    return std::ranges::count(newest_pass, requests.end(), false,
                              &cluster::BalancerRequest::passed) >= failures_that_count;
}

Verdict routes_of(const Facts& facts, const Balancer& balancer) {
    const auto now = facts.now;
    const auto& recent_requests = balancer.recent_requests;
    if (!balancer.ready.evidence(now)) return unknown("No request was sent through it lately.");
    if (std::ranges::none_of(recent_requests, &cluster::BalancerRequest::passed)) {
        return unknown(fmt::format("No request passes through {}.{}", balancer.node,
                                   last_error(balancer.node, balancer.ready, now)))
            .ending_alert();
    }
    const auto newest =
        std::ranges::find(recent_requests, false, &cluster::BalancerRequest::passed);
    if (newest == recent_requests.end()) return holds();
    const auto failed =
        std::ranges::count(recent_requests, false, &cluster::BalancerRequest::passed);
    const auto newest_pass =
        std::ranges::find(recent_requests, true, &cluster::BalancerRequest::passed);
    if (!fails_now_and_then(balancer) || now - newest->answered.mono >= newest_failure_within ||
        (now - newest_pass->answered.mono >= newest_pass_within &&
         newest_pass - recent_requests.begin() > timeouts_in_a_row)) {
        return holds();
    }
    return violated(fmt::format("{} {}: {}.", balancer.node, why_some_fail(facts, balancer),
                                counted(balancer, failed)),
                    {{balancer.node, counted(balancer, failed), newest->answered.wall}});
}

/// For a balancer through which a ready Broker answers. Queries may fail all the same.
Service by_queries(const Facts& facts, const Balancer& balancer, const EntryPoint& entry) {
    const bool fails = entry.outcome == EntryPoint::Outcome::fails;
    if (entry.outcome == EntryPoint::Outcome::answers || !balancer.query.failure(facts.now))
        return {holds()};
    auto status = facts.status_of(balancer);
    if (fails && !blame(entry.path).excuses_source() && broker::is_any_serving(facts) == true)
        status.status = Status::failing;
    return {.candidates = {status},
            .evidence = entry.evidence,
            .says = {.failing = fmt::format("No query passes through {}, but Brokers serve.",
                                            balancer.node),
                     .unclear =
                         fails ? fmt::format("A query through {} failed, perhaps at a Broker.",
                                             balancer.node)
                               : fmt::format("It is not known whether queries pass through {}.{}",
                                             balancer.node,
                                             last_error(balancer.node, balancer.query, facts.now))},
            .ends_alert_if_unclear = true};
}

/// For a balancer that passes no request for the readiness.
Service by_readiness(const Facts& facts, const Balancer& balancer, const EntryPoint& entry) {
    auto status = facts.status_of(balancer);
    if (status.peer) return {reached_by_peer(status)};
    if (entry.outcome == EntryPoint::Outcome::answers && status.status != Status::not_checked)
        return {holds()};
    if (entry.outcome == EntryPoint::Outcome::fails)
        status.status = Status::down;  // it says so itself
    const auto blamed = blame(path_of_readiness(facts, balancer));
    const bool do_brokers_serve = blamed.culprit != Culprit::unclear;
    const auto fails =
        fmt::format("No request passes through {}{}.", balancer.node,
                    do_brokers_serve ? ", but Brokers serve"
                                     : ". It is not known whether the Brokers behind it serve");
    Service service{
        .candidates = {status},
        .evidence = entry.evidence,
        .says = {.down = fails,
                 .failing = fails,
                 .silent = fmt::format("The load balancer {} has not answered", balancer.node),
                 .unclear =
                     fmt::format("The agent can't ask for readiness through {}.", balancer.node)}};
    if (!do_brokers_serve && broker::explains_entry_point(facts, status.status)) {
        service.is_explained_elsewhere = true;
        service.says.unclear = "No Broker serves, so the load balancer can't be checked.";
    } else if (!do_brokers_serve) {
        // If the Brokers have just failed, their alert needs this time. If they fail some requests,
        // a few failures in a row are chance.
        if (!facts.druid().brokers.empty() || fails_now_and_then(balancer))
            service.hold = hang_hold;
    } else if (blamed.culprit == Culprit::target) {
        service.is_explained_elsewhere = true;
        service.says.unclear =
            fmt::format("{} may only send the agent to {}, which does not serve.", balancer.node,
                        blamed.target.node);
    } else if (blamed.culprit == Culprit::late_checks) {
        // The balancer's checks need some seconds to find the Brokers. When the Brokers failed,
        // this alert may have been pending for up to `hang_hold`, and that time still counts.
        service.hold = hang_hold + balancer_finds_broker_within;
    } else {
        // A balancer has no garbage collection, and no other witness will come.
        if (blamed.culprit == Culprit::source) service.hold_without_proof = down_hold;
        service.patience_if_silent = 0s;
    }
    return service;
}

/// For how long no answer may come from a ready Broker although the balancer uses it. A balancer
/// may choose at random, or other clients may get the turns of this Broker. With n Brokers, the
/// chance that one gives none of 16 n answers is one in ten million.
milliseconds missed_by_chance(std::size_t brokers) {
    const auto answers = 16 * static_cast<int>(brokers) - static_cast<int>(Balancer::requests_kept);
    return std::clamp<milliseconds>(answers * config::Poll{}.answered_by.interval,
                                    shortest_skewed_hold, longest_skewed_hold);
}

}  // namespace

Verdicts down(const Facts& facts) {
    if (!facts.view.druid) return {};
    return evaluate_each(facts.druid().balancers, [&](const Balancer& balancer) {
        const auto entry = entry_point(facts, balancer);
        if (const auto* ready = balancer.ready.current(facts.now); !ready || !*ready)
            return outage(by_readiness(facts, balancer, entry), facts.now);
        auto verdict = outage(by_queries(facts, balancer, entry), facts.now);
        return verdict.state == State::violated ? std::move(verdict).proved_by(balancer.query)
                                                : verdict;
    });
}

Verdicts routes_to_dead(const Facts& facts) {
    if (!facts.view.druid) return {};
    return evaluate_each(facts.druid().balancers,
                         [&](const Balancer& balancer) { return routes_of(facts, balancer); });
}

Verdicts skewed(const Facts& facts) {
    const auto& view = facts.view;
    if (!view.druid || view.druid->balancers.empty()) return {};
    Backends recent_backends;
    bool all_answer = true;
    bool all_answered_often = true;
    for (const auto& balancer : view.druid->balancers) {
        if (cluster::hides_backend(balancer.answered_by.failure(facts.now))) return {};
        all_answer = all_answer && balancer.answered_by.current(facts.now);
        all_answered_often =
            all_answered_often && balancer.recent_backends.size() == Balancer::requests_kept;
        recent_backends.insert(recent_backends.end(), balancer.recent_backends.begin(),
                               balancer.recent_backends.end());
    }
    const auto& brokers = view.druid->brokers;
    // Routers are behind the balancer, or the Brokers have names that the agent does not know.
    if (!recent_backends.empty() && !are_recognised(brokers, recent_backends)) return {};
    const auto behind = brokers_behind(brokers, recent_backends);
    return evaluate_each(brokers, [&](const cluster::Broker& broker) {
        const auto is_serving = serves(facts, broker);
        if (has_answered(broker, recent_backends) || std::ranges::count(behind, &broker) == 0 ||
            is_serving == false) {
            return holds();
        }
        EvidenceList evidence;
        for (const auto& balancer : view.druid->balancers) {
            add_evidence(evidence, balancer.node, balancer.answered_by,
                         [](const auto& by) { return "answered by " + by.broker; });
        }
        if (!all_answer || !is_serving) {
            return unknown("It is not known which Brokers answer through the load balancer.",
                           std::move(evidence));
        }
        if (!all_answered_often) return holds();  // it may still get its turn
        return violated(fmt::format("Broker {} is ready, but the last {} answers through the load "
                                    "balancer came from other Brokers.",
                                    broker.node, recent_backends.size()),
                        std::move(evidence))
            .after(missed_by_chance(brokers.size()));
    });
}

bool is_service(const cluster::ClusterView& view, const Balancer& balancer) {
    const auto host = endpoint_of_url(balancer.url).value_or(Endpoint{}).host;
    if (is_kubernetes_name(host)) return true;
    if (view.kubernetes && host.ends_with("." + view.kubernetes->namespace_of(Tier::master)))
        return true;
    const bool is_short_name = !host.contains('.') && !is_numeric(host) && !is_loopback(host);
    return is_short_name && (view.kubernetes || view.druid->discovery_type() == "k8s");
}

Verdict single_point(const cluster::ClusterView& view, Monotonic) {
    const auto& balancers = view.druid->balancers;
    if (balancers.size() > 1 || is_service(view, balancers.front())) return holds();
    const auto& only = balancers.front();
    if (!only.addresses) {
        return unknown(fmt::format("The name in {} was not looked up.", only.url));
    }
    if (*only.addresses > 1) return holds();
    return violated(
        fmt::format("{} is the only address of the load balancer. If this address can't move to "
                    "another host, its host is a single point of failure.",
                    only.node),
        {});
}

}  // namespace druidwatch::invariants::balancer
