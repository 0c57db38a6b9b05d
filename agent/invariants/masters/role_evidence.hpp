#pragma once

#include "analysis/evidence_lines.hpp"
#include "analysis/masters/latch_place.hpp"
#include "invariants/verdict.hpp"

namespace druidwatch::invariants::role {

/// What every master of the role answered to isLeader.
cluster::EvidenceList evidence_of_all(const cluster::ClusterView& view, cluster::Role role);

/// Adds who stands in the latch, in their order.
void add_latch(cluster::EvidenceList& list, const cluster::ClusterView& view, cluster::Role role);

/// "ZooKeeper", "Consul" or "the API server of Kubernetes".
std::string_view place_of_election(const cluster::ClusterView& view);

/// For a rule that has found no fault in the answers to isLeader. Without any, it proves nothing.
Verdict holds_if_any_answered(const cluster::ClusterView& view, cluster::Role role);

/// Why a master's place in the latch is not known; nullopt if it is known.
std::optional<Verdict> unknown_if_unseen(LatchPlace place);

}  // namespace druidwatch::invariants::role
