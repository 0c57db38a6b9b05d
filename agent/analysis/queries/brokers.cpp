#include "analysis/queries/brokers.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/queries/entry_points.hpp"
#include "analysis/reported_processes.hpp"

namespace druidwatch::analysis {

using cluster::Broker;
using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::ProbeStatus;

bool fails_query(const Broker& broker, Monotonic now) {
    const auto reached = cluster::probe_status(broker.query, now);
    return reached == ProbeStatus::rejected || reached == ProbeStatus::no_response;
}

EvidenceList evidence_of(const Broker& broker) {
    EvidenceList list;
    add_evidence(list, broker.node, broker.ready,
                 [](bool ready) { return ready ? "readiness: 200" : "readiness: 503"; });
    add_query(list, broker.node, broker.query);
    return list;
}

std::optional<bool> serves(const Facts& facts, const Broker& broker) {
    const auto now = facts.now;
    const auto status = facts.status_of(broker).status;
    if (is_unclear(status)) return {};
    if (status == Status::down || !*broker.ready.current(facts.now)) return false;
    if (refuses_most_queries(broker.query, now)) return false;
    if (broker.query.current(now)) return true;
    // A Broker that runs as many queries as it may (druid.query.scheduler.numThreads) denies
    // further ones with 429. In a short peak of load, such a Broker still serves.
    const auto* failure = broker.query.failure(now);
    if (failure && failure->reason == Reason::exhausted) return true;
    // If the last query could not connect (`ProbeStatus::down`), it was sent before the Broker came
    // back. So it does not tell whether queries work now.
    if (!fails_query(broker, now)) return {};
    // A Broker that is silent to both checks, or was until a moment ago, may have been cut off
    // from the agent.
    const bool was_cut_off = !broker.ready.was_in_sight_during(*broker.query.newest());
    const bool is_silent = cluster::probe_status(broker.query, now) == ProbeStatus::no_response;
    return is_silent && was_cut_off ? std::nullopt : std::optional(false);
}

bool is_starting(const Broker& broker, Monotonic now) {
    constexpr milliseconds longest_start = 2min;
    const auto since_start =
        broker.ready.timeline().since_restart() & cluster::Epoch(broker.added_at);
    const auto* answered = broker.query.last_answer();
    return !since_start.contains(now - longest_start) &&
           !(answered && since_start.contains(*answered));
}

bool is_sql_off(const Broker& broker) {
    const auto* seen = broker.query.last_answer();
    return seen && *seen->answer != cluster::QueryResult::answered;
}

bool are_brokers_missing(const ClusterView& view) {
    const auto* reported = last_reported_processes(view);
    return view.druid->brokers.empty() && reported && reported->answer->unreadable.empty() &&
           !names_of_kind(*reported->answer, "HISTORICAL").empty() &&
           names_of_kind(*reported->answer, "BROKER").empty();
}

std::optional<cluster::Evidence> unwatched_brokers(const ClusterView& view, Monotonic now) {
    const auto& brokers = view.druid->brokers;
    for (const auto& broker : brokers) {
        const auto* seen = broker.servers.current(now);
        if (!seen || seen->brokers.size() <= brokers.size()) continue;
        return said(broker.node, *broker.servers.newest(),
                    fmt::format("Druid has the Brokers {}. Write the address of each in `brokers`, "
                                "or set `discovery`",
                                enumerate(seen->brokers.items())));
    }
    return {};
}

}  // namespace druidwatch::analysis
