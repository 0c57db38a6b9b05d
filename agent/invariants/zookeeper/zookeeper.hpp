#pragma once

#include "analysis/zookeeper/ensemble.hpp"
#include "invariants/verdict.hpp"

namespace druidwatch::invariants::zookeeper {

// How long each violation must last before its alert fires. If an ensemble has a longer tickTime or
// syncLimit than ZooKeeper's default, its verdicts carry a longer hold.
inline constexpr milliseconds quorum_lost_hold{3s};
inline constexpr milliseconds no_answer_hold{15s};  ///< of quorum_lost, if no member answers
inline constexpr milliseconds quorum_at_risk_hold{15s};
inline constexpr milliseconds member_not_serving_hold{15s};
inline constexpr milliseconds learners_out_of_sync_hold{30s};

Verdict quorum_lost(const Ensemble& ensemble, Monotonic now);
Verdict quorum_at_risk(const Ensemble& ensemble, Monotonic now);
Verdict multiple_leaders(const Ensemble& ensemble, Monotonic now);
Verdict ensemble_size_unsafe(const Ensemble& ensemble);

Verdicts member_down(const Facts& facts);
Verdicts member_not_serving(const Ensemble& ensemble, Monotonic now);
Verdicts member_foreign(const Ensemble& ensemble, Monotonic now);
Verdicts member_removed(const Ensemble& ensemble);
Verdicts learners_out_of_sync(const Ensemble& ensemble, Monotonic now);
Verdicts requests_backlogged(const Ensemble& ensemble, Monotonic now);
Verdicts session_unusable(const Ensemble& ensemble, Monotonic now);
Verdicts new_connections_fail(const Ensemble& ensemble, Monotonic now);

// These have no verdict about a member that has never shown what they need.
Verdicts log_stalled(const Ensemble& ensemble, Monotonic now);
Verdicts data_differs(const Ensemble& ensemble, Monotonic now);

/// Whether this is a member of an ensemble of ZooKeeper 3.4. Only later versions tell their list
/// of servers, in `conf` and in /zookeeper/config.
bool has_no_list_of_servers(const cluster::ZooKeeperMember& member);

}  // namespace druidwatch::invariants::zookeeper
