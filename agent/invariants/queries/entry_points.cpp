#include "invariants/queries/entry_points.hpp"

#include "invariants/evidence_lines.hpp"
#include "invariants/liveness.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::ObservationHistory;
using cluster::QueryResult;
using Status = EntryPoint::Status;

/// What the last query shows of an entry point that answers `liveness` now.
Status status_by_query(const ObservationHistory<QueryResult>& query,
                       const ObservationHistory<bool>& liveness, Monotonic now) {
    const auto* seen = query.evidence(now);
    if (!seen) return Status::untested;
    if (seen->answer)
        return *seen->answer == QueryResult::not_found ? Status::untested : Status::answers;
    const auto& failure = seen->answer.error();
    if (failure.reason == Reason::exhausted) return Status::answers;  // 429 of a busy Broker
    const bool hangs = failure.reason == Reason::timed_out && liveness.was_in_sight_during(*seen);
    return hangs || is_server_error(failure) ? Status::fails : Status::untested;
}

template <class T>
EntryPoint shown_by(const cluster::Process& process, Status status,
                    const ObservationHistory<T>& question, Monotonic now) {
    return {.process = &process,
            .status = status,
            .asked = question.newest() ? question.newest()->asked.mono : Monotonic{},
            .hangs = probe_status(question, now) == cluster::ProbeStatus::no_response};
}

template <class Node>
EntryPoint by_query(const Node& node, const ObservationHistory<bool>& liveness, Monotonic now) {
    auto entry = shown_by(node, status_by_query(node.query, liveness, now), node.query, now);
    add_query(entry.evidence, node.node, node.query);
    return entry;
}

/// For an entry point that gives no usable answer to `liveness`.
template <class Node>
EntryPoint by_liveness(const cluster::ClusterView& view, const Node& node,
                       const ObservationHistory<bool>& liveness, Monotonic now) {
    // A proxy may let only queries pass.
    if (node.query.current(now, liveness.since_failing())) return by_query(node, liveness, now);
    const auto witness = witness_of_failure(view, node, liveness, now);
    const bool is_down =
        witness || liveness_of(view, node, probe_status(liveness, now), now) == Liveness::down;
    auto entry = shown_by(node, is_down && !node.reached_by(now) ? Status::down : Status::unknown,
                          liveness, now);
    if (liveness.failure(now)) entry.evidence.push_back(said(node.node, *liveness.newest(), {}));
    if (witness) entry.evidence.push_back(*witness);
    return entry;
}

}  // namespace

EntryPoint entry_point(const cluster::ClusterView& view, const cluster::Balancer& balancer,
                       Monotonic now) {
    const auto* ready = balancer.ready.current(now);
    if (ready && *ready) return by_query(balancer, balancer.ready, now);
    const auto* failure = balancer.ready.failure(now);
    if (!ready && !(failure && is_server_error(*failure)))
        return by_liveness(view, balancer, balancer.ready, now);
    auto entry = shown_by(balancer, Status::fails, balancer.ready, now);
    entry.evidence = {said(balancer.node, *balancer.ready.newest(), "readiness through it: 503")};
    return entry;
}

EntryPoint entry_point(const cluster::ClusterView& view, const cluster::Router& router,
                       Monotonic now) {
    if (!router.healthy.current(now)) return by_liveness(view, router, router.healthy, now);
    auto entry = by_query(router, router.healthy, now);
    // Without a Broker in its list, a Router tries the one that it used last
    // (QueryHostFinder.java). So the list counts only if no query was answered.
    if (entry.status != Status::answers && router.knows_no_broker(now)) {
        entry.status = Status::fails;
        add_evidence(entry.evidence, router.node, router.brokers,
                     [](const auto& known) { return describe(known); });
    }
    return entry;
}

std::vector<EntryPoint> entry_points(const cluster::ClusterView& view, Monotonic now) {
    std::vector<EntryPoint> all;
    all.reserve(view.druid->balancers.size() + view.druid->routers.size());
    for (const auto& one : view.druid->balancers) all.push_back(entry_point(view, one, now));
    for (const auto& one : view.druid->routers) all.push_back(entry_point(view, one, now));
    return all;
}

std::optional<EntryPoint> answering_entry_point(const cluster::ClusterView& view,
                                                cluster::Epoch epoch, Monotonic now) {
    for (auto& entry : entry_points(view, now)) {
        if (entry.status == Status::answers && epoch.contains(entry.asked)) return std::move(entry);
    }
    return {};
}

void add_query(cluster::EvidenceList& list, const std::string& who,
               const ObservationHistory<QueryResult>& query) {
    add_evidence(list, who, query, [](QueryResult result) {
        return std::string("SELECT 1: ").append(describe(result));
    });
}

}  // namespace druidwatch::invariants
