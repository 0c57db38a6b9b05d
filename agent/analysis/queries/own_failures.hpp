#pragma once

// The special requests that Druid fails, although it answers a user's request for the same thing.

#include "analysis/gap.hpp"
#include "cluster/druid/druid_view.hpp"
#include "cluster/evidence.hpp"

namespace druidwatch::analysis {

/// One gap for each check, with all nodes that fail it.
Gaps gaps_of_own_failures(const cluster::DruidView& druid, Monotonic now);

/// One line for each check, from the first node that fails it.
cluster::EvidenceList evidence_of_own_failures(const cluster::DruidView& druid, Monotonic now);

}  // namespace druidwatch::analysis
