#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::metadata {

/// How long two members of a group may differ about who writes. The group decides that by its own
/// quorum, and its members learn of it one after the other.
inline constexpr milliseconds longest_disagreement{5s};

inline constexpr milliseconds no_primary_hold{5s};
/// For so long, a silent primary without any witness is unknown. A standby waits as long for it.
inline constexpr milliseconds longest_silence{1min};

// Each function is the row of the same name in the catalog's metadata tier. One name differs:
// ReplicationLagSevere is replication_lag at ten times the limit.
Verdicts manager_store_lost(const Facts& facts);
Verdict no_primary(const Facts& facts);
Verdict split_brain(const Facts& facts);
Verdict no_failover_candidate(const Facts& facts);
Verdict endpoint_not_primary(const Facts& facts);
Verdict commits_stalled(const cluster::MetadataView& view, Monotonic now);
Verdict failed_over(const cluster::MetadataView& view, Monotonic now);

Verdicts node_down(const Facts& facts);
Verdicts replication_lag(const cluster::MetadataView& view, int factor, Monotonic now);
Verdicts replication_broken(const cluster::MetadataView& view, Monotonic now);
Verdicts foreign_node(const cluster::MetadataView& view, Monotonic now);
Verdicts errant_transactions(const cluster::MetadataView& view, Monotonic now);
Verdicts druid_on_standby(const cluster::MetadataView& view, Monotonic now);
Verdicts retained_wal_growing(const cluster::MetadataView& view, Monotonic now);

/// Has no verdict about a node at which the agent has tried no second login.
Verdicts new_connections_fail(const cluster::MetadataView& view, Monotonic now);

/// Whether NoPrimary is violated, or will be if nothing changes.
bool is_primary_missing(const Facts& facts);

/// Whether a server that the agent does not reach may be the primary: a standby streams from it,
/// Druid's address leads to it, or a leader reads from it.
bool is_there_sign_of_primary(const Facts& facts);

/// Evidence that Druid may use this read-only node under another name than the default: that user
/// was never seen, and the node may have sessions of others.
std::optional<cluster::Evidence> unknown_druid_user(const cluster::MetadataView& view,
                                                    const cluster::DatabaseNode& node,
                                                    Monotonic now);

/// Notes in the last failover since when Druid's address leads to the new primary.
void note_end_of_outage(cluster::MetadataView& view, const Facts& facts);

/// Makes a violation unknown while the failover manager may be switching over.
Verdict unless_switching_over(Verdict verdict, const cluster::MetadataView& view, Monotonic now);

}  // namespace druidwatch::invariants::metadata
