#include "analysis/queries/entry_points.hpp"

#include "analysis/evidence_lines.hpp"
#include "analysis/paths/to_brokers.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::ObservationHistory;
using cluster::QueryResult;
using Outcome = EntryPoint::Outcome;

/// What the last query shows of an entry point that answers `liveness` now.
Outcome outcome_of_query(const ObservationHistory<QueryResult>& query,
                         const ObservationHistory<bool>& liveness, Monotonic now) {
    const auto* seen = query.evidence(now);
    if (!seen || refuses_most_queries(query, now)) return Outcome::untested;
    if (seen->answer)
        return *seen->answer == QueryResult::not_found ? Outcome::untested : Outcome::answers;
    const auto& failure = seen->answer.error();
    // A busy Broker answers 429. So does a proxy that limits only the agent.
    if (failure.reason == Reason::exhausted) return Outcome::answers;
    const bool hangs = failure.reason == Reason::timed_out && liveness.was_in_sight_during(*seen);
    return hangs || is_server_error(failure) ? Outcome::fails : Outcome::untested;
}

template <class T>
EntryPoint shown_by(const cluster::Process& process, Outcome outcome,
                    const ObservationHistory<T>& check, Monotonic now) {
    return {.process = &process,
            .outcome = outcome,
            .asked = check.newest() ? check.newest()->asked.mono : Monotonic{},
            .hangs = probe_status(check, now) == cluster::ProbeStatus::no_response};
}

template <class Node>
EntryPoint by_query(const Facts& facts, const Node& node,
                    const ObservationHistory<bool>& liveness) {
    auto entry =
        shown_by(node, outcome_of_query(node.query, liveness, facts.now), node.query, facts.now);
    if (entry.outcome == Outcome::fails) entry.path = path_of_query(facts, node);
    add_query(entry.evidence, node.node, node.query);
    return entry;
}

/// For an entry point that gives no usable answer to `liveness`.
template <class Node>
EntryPoint by_liveness(const Facts& facts, const Node& node,
                       const ObservationHistory<bool>& liveness) {
    // A proxy may let only queries pass.
    if (node.query.current(facts.now, liveness.since_failing()))
        return by_query(facts, node, liveness);
    const auto status = facts.status_of(node);
    auto entry = shown_by(node, status.status >= Status::failing ? Outcome::down : Outcome::unknown,
                          liveness, facts.now);
    entry.evidence = status.evidence();
    return entry;
}

}  // namespace

EntryPoint entry_point(const Facts& facts, const cluster::Balancer& balancer) {
    const auto* ready = balancer.ready.current(facts.now);
    if (ready && *ready) return by_query(facts, balancer, balancer.ready);
    const auto* failure = balancer.ready.failure(facts.now);
    if (!ready && !(failure && is_server_error(*failure)))
        return by_liveness(facts, balancer, balancer.ready);
    auto entry = shown_by(balancer, Outcome::fails, balancer.ready, facts.now);
    entry.evidence = {said(balancer.node, *balancer.ready.newest(), "readiness through it: 503")};
    return entry;
}

EntryPoint entry_point(const Facts& facts, const cluster::Router& router) {
    if (!router.healthy.current(facts.now)) return by_liveness(facts, router, router.healthy);
    auto entry = by_query(facts, router, router.healthy);
    // The agent leaves only two queries open, and both may have gone to the same Broker.
    if (entry.outcome == Outcome::fails && entry.hangs && may_wait_for_lost_broker(facts, router))
        entry.outcome = Outcome::untested;
    // Without a Broker in its list, a Router tries the one that it used last
    // (QueryHostFinder.java). So the list counts only if no query was answered.
    if (entry.outcome != Outcome::answers && router.knows_no_broker(facts.now)) {
        entry.outcome = Outcome::fails;
        entry.path = path_of_query(facts, router);
        add_evidence(entry.evidence, router.node, router.brokers,
                     [](const auto& known) { return describe(known); });
    }
    return entry;
}

std::vector<EntryPoint> entry_points(const Facts& facts) {
    std::vector<EntryPoint> all;
    all.reserve(facts.druid().balancers.size() + facts.druid().routers.size());
    for (const auto& one : facts.druid().balancers) all.push_back(entry_point(facts, one));
    for (const auto& one : facts.druid().routers) all.push_back(entry_point(facts, one));
    return all;
}

std::optional<EntryPoint> answering_entry_point(const Facts& facts, cluster::Epoch epoch) {
    for (auto& entry : entry_points(facts)) {
        if (entry.outcome == Outcome::answers && epoch.contains(entry.asked))
            return std::move(entry);
    }
    return {};
}

void add_query(cluster::EvidenceList& list, const std::string& who,
               const ObservationHistory<QueryResult>& query) {
    add_evidence(list, who, query, [](QueryResult result) {
        return std::string("SELECT 1: ").append(describe(result));
    });
}

}  // namespace druidwatch::analysis
