#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::role {

using cluster::Role;

/// How far back LeaderFlapping counts.
inline constexpr milliseconds flapping_within = 10min;
/// How long nobody may lead if no master answers, so that nobody can take over.
inline constexpr milliseconds without_masters = 5s;
/// The hold of StandbyNotCandidate if only this master can't read the lock. It must fire while
/// NoStandby still waits for its cause.
inline constexpr milliseconds without_lock_hold = 20s;

/// The hold of DutiesStale if the leader has no duties at all.
inline constexpr milliseconds no_duties_hold = 35s;

// Each function is the row of the same name in the catalog's coordinator and overlord tiers.
Verdict no_leader(const Facts& facts, Role role);

// In leaders.cpp: whether exactly one master leads, answers and has a standby.
Verdict multiple_leaders(const Facts& facts, Role role);
Verdicts leader_unhealthy(const Facts& facts, Role role);
Verdict no_standby(const Facts& facts, Role role);

// In latch.cpp: whether the masters, the latch and the redirects agree about the leader.
Verdict leaders_disagree(const Facts& facts, Role role);
Verdict latch_mismatch(const cluster::ClusterView& view, Role role, Monotonic now);
Verdicts redirect_broken(const cluster::ClusterView& view, Role role, Monotonic now);
Verdicts standby_not_candidate(const cluster::ClusterView& view, Role role, Monotonic now);

// In leader_work.cpp: whether the leader does a leader's work.
Verdicts leader_not_initialized(const Facts& facts, Role role);
Verdicts duties_stale(const cluster::ClusterView& view, Role role, Monotonic now);

/// Without `overlords` in the file, the agent assumes that the Coordinators have both roles.
/// Returns whether no answer has confirmed that. Masters that were down from the start count as
/// Overlords.
bool may_lack_role(const Facts& facts, Role role, const cluster::Master& master);

/// The URL of a leader that the masters or the latch name, and that the agent does not watch; else
/// empty.
std::string unknown_leader(const cluster::ClusterView& view, Role role, Monotonic now);

/// Whether a master leads, and no recent answer shows that it does a leader's work. The agent does
/// not ask for that while blocking requests must wait.
bool is_work_unknown(const cluster::ClusterView& view, Role role, Monotonic now);

/// Whether the leading Coordinator is older than Druid 32. Then nothing shows that its duties
/// run, and DutiesStale has a verdict only after its load queues have shown that they don't.
bool lists_no_duties(const cluster::ClusterView& view, Monotonic now);

// In failovers.cpp: how the role went from one node to another.
Verdict failed_over(const cluster::ClusterView& view, Role role, Monotonic now);
Verdict failover_slow(const cluster::ClusterView& view, Role role, Monotonic now);
Verdict leader_flapping(const cluster::ClusterView& view, Role role, Monotonic now);

/// If masters win the latch again and again, and none of them leads: sentences that say so, each
/// after a space. Else an empty text.
std::string failed_starts(const cluster::ClusterView& view, Role role, Monotonic now);

}  // namespace druidwatch::invariants::role
