#pragma once

#include <algorithm>
#include <functional>

#include "invariants/evaluation.hpp"

// A rule sees only the newest answers, so one good answer ends its violation. These two steps find
// the faults that come and go, for every service and node. Their result are verdicts, so that the
// agent and the rules for Prometheus raise the same alerts.
namespace druidwatch::invariants {

/// Whether the alert of this row fires for this node.
using IsFiring = std::function<bool(InvariantId, const std::string& node)>;

/// Adds the verdicts about outages to their windows, and decides which services and nodes have an
/// intermittent fault. `recent` is that of the view of `facts`. Returns the rows of the services
/// about which only more requests can decide.
std::vector<InvariantId> follow_intermittent_faults(cluster::RecentFailures& recent,
                                                    const Drafts& drafts, const Facts& facts,
                                                    const IsFiring& is_firing);

/// The stage that turns these faults into violations. It also makes the rows in
/// `Invariant::symptoms` unknown, which would fire and resolve with single failures.
void report_intermittent_faults(Drafts& drafts, const Facts& facts);

/// Whether `row` pages if the requests to the service of `outage` fail in a row. An example is
/// LeaderNotInitialized beside NoLeader.
inline bool may_page_instead(const Invariant& row, const Invariant& outage) {
    return row.id.tier == outage.id.tier && row.severity == Severity::critical &&
           std::ranges::count(outage.symptoms, row.id) > 0;
}

/// The rule of FailsOften. It gives the stage a verdict for each node that has failed lately.
Verdicts nodes_with_failures(const Facts& facts, Tier tier);

}  // namespace druidwatch::invariants
