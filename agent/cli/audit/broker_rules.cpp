#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/paths/to_brokers.hpp"
#include "analysis/queries/brokers.hpp"
#include "cli/audit/rules.hpp"
#include "invariants/queries/balancer.hpp"

namespace druidwatch::cli::auditing {
namespace {

using analysis::Backends;
using analysis::brokers_behind;
using analysis::has_answered;
using cluster::EvidenceList;

bool has_brokers(const AuditInput& input) {
    return input.druid() && !input.druid()->brokers.empty();
}

EvidenceList describe_brokers(const AuditInput& input) {
    EvidenceList evidence;
    for (const auto& broker : input.druid()->brokers) {
        analysis::add_evidence(evidence, broker.node, broker.ready, [](bool ready) {
            return std::string(ready ? "readiness: ready" : "readiness: not ready");
        });
        analysis::add_evidence(
            evidence, broker.node, broker.query, [](cluster::QueryResult result) {
                return fmt::format("SELECT 1: {}", result == cluster::QueryResult::answered
                                                       ? "1"
                                                       : describe(result));
            });
    }
    return evidence;
}

Outcome no_broker_known() { return unknown("No Broker is known."); }

/// Which Brokers answered through one balancer, and which did not.
struct Reached {
    EvidenceList evidence;
    std::size_t answered = 0;
    std::set<std::string> by;           ///< the names that they give themselves
    std::vector<std::string> left_out;  ///< Brokers behind it that did not answer
};

Reached through(const BalancerAnswers& balancer,
                const cluster::NodesOfKind<cluster::Broker>& brokers) {
    Reached reached;
    for (const auto& seen : balancer.answers) {
        if (!seen.answer) {
            reached.evidence.push_back(analysis::said(balancer.node, seen, {}));
            continue;
        }
        ++reached.answered;
        if (!reached.by.insert(seen.answer->broker).second) continue;
        reached.evidence.push_back(
            analysis::said(balancer.node, seen, "reaches " + seen.answer->broker));
    }
    const Backends recent_backends(reached.by.begin(), reached.by.end());
    for (const auto& broker : brokers) {
        if (!has_answered(broker, recent_backends) &&
            std::ranges::count(brokers_behind(brokers, recent_backends), &broker) > 0) {
            reached.left_out.push_back(broker.node);
        }
    }
    return reached;
}

}  // namespace

Outcome several_brokers(const AuditInput& input) {
    if (!has_brokers(input)) return no_broker_known();
    return by_catalog(input, {{Tier::broker, "NoneServing"}, {Tier::broker, "NoRedundancy"}},
                      kept(fmt::format("There are {} of them.", input.druid()->brokers.size()),
                           describe_brokers(input)));
}

Outcome every_broker_answers(const AuditInput& input) {
    if (!has_brokers(input)) return no_broker_known();
    const auto* text = std::ranges::any_of(input.druid()->brokers, analysis::is_sql_off)
                           ? "Each is ready. Where SQL is switched off, no query was tried."
                           : "Each is ready and answers SELECT 1.";
    return by_catalog(
        input,
        {{Tier::broker, "NodeDown"}, {Tier::broker, "NotReady"}, {Tier::broker, "QueryFails"}},
        kept(text, describe_brokers(input)));
}

Outcome balancer_in_front(const AuditInput& input) {
    if (!input.druid() || input.druid()->balancers.empty()) {
        return unknown("No load balancer is configured.");
    }
    EvidenceList evidence;
    for (const auto& balancer : input.druid()->balancers) {
        analysis::add_evidence(evidence, balancer.node, balancer.ready, [](bool ready) {
            return std::string(ready ? "reaches a Broker that is ready" : "reaches no Broker");
        });
    }
    return by_catalog(input, {{Tier::balancer, "Down"}, {Tier::balancer, "RoutesToDead"}},
                      kept("The load balancer forwards requests.", std::move(evidence)));
}

Outcome balancer_reaches_all(const AuditInput& input) {
    if (!has_brokers(input)) return no_broker_known();
    if (input.answers.balancers.empty()) return unknown("No load balancer is configured.");
    Outcome outcome = kept("Every Broker answered requests through the load balancer.", {});
    Backends recent_backends;
    for (const auto& balancer : input.answers.balancers) {
        auto reached = through(balancer, input.druid()->brokers);
        std::ranges::copy(reached.by, std::back_inserter(recent_backends));
        std::ranges::move(reached.evidence, std::back_inserter(outcome.evidence));
        if (reached.left_out.empty() || outcome.compliance == Compliance::broken) continue;
        outcome.text =
            fmt::format("{} requests through {} got an answer, but none from {}.", reached.answered,
                        balancer.node, analysis::enumerate(reached.left_out));
        // The balancer may keep each client on one Broker, by the client's address. And a Broker
        // that gives an unknown name may be any of them. In both cases nothing is proved.
        const auto& brokers = input.druid()->brokers;
        const bool all_are_known = std::ranges::all_of(reached.by, [&](const auto& name) {
            return std::ranges::any_of(brokers,
                                       [&](const auto& broker) { return broker.is_called(name); });
        });
        const bool spreads = reached.by.size() > 1 && all_are_known;
        outcome.compliance = spreads ? Compliance::broken : Compliance::unknown;
    }
    std::vector<std::string> without_balancer;
    for (const auto& broker : input.druid()->brokers) {
        if (!has_answered(broker, recent_backends)) without_balancer.push_back(broker.node);
    }
    if (outcome.compliance == Compliance::kept && !without_balancer.empty()) {
        return unknown(fmt::format("No load balancer in the configuration leads to {}.",
                                   analysis::enumerate(without_balancer)),
                       std::move(outcome.evidence));
    }
    return outcome;
}

}  // namespace druidwatch::cli::auditing
