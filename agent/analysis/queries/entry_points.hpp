#pragma once

#include <optional>
#include <string>
#include <vector>

#include "analysis/facts.hpp"
#include "analysis/paths/blame.hpp"

namespace druidwatch::analysis {

/// Says what users get at a load balancer or a Router, by the agent's own requests through it. It
/// blames nobody: `blame` decides whose fault a failure is.
struct EntryPoint {
    enum class Outcome {
        answers,   ///< a Broker has answered a query through it
        untested,  ///< it runs, but no query has shown more: no SQL, no permission, or not asked
                   ///< yet
        fails,     ///< it runs, but queries through it fail or hang
        down,      ///< it refuses connections, or hangs itself
        unknown,
    };

    const cluster::Process* process;
    Outcome outcome = Outcome::unknown;
    Monotonic asked{};   ///< when the request was sent that shows the outcome
    bool hangs = false;  ///< that request got no answer
    Path path{};         ///< of that request, if it has failed
    cluster::EvidenceList evidence{};
};

EntryPoint entry_point(const Facts& facts, const cluster::Balancer& balancer);
EntryPoint entry_point(const Facts& facts, const cluster::Router& router);

/// All load balancers, then all Routers.
std::vector<EntryPoint> entry_points(const Facts& facts);

/// The first one that has answered a query of this epoch.
std::optional<EntryPoint> answering_entry_point(const Facts& facts, cluster::Epoch epoch);

/// Whether the node has answered 429 for longer than a peak of load. A single answer does not end
/// that, because a full Broker takes a query whenever another query ends.
inline bool refuses_most_queries(const cluster::ObservationHistory<cluster::QueryResult>& query,
                                 Monotonic now) {
    constexpr milliseconds longest_peak = 90s;
    return query.evidence(now) && query.timeline().busy_for(now) >= longest_peak;
}

/// Adds the newest answer to SELECT 1 as evidence.
void add_query(cluster::EvidenceList& list, const std::string& who,
               const cluster::ObservationHistory<cluster::QueryResult>& query);

}  // namespace druidwatch::analysis
