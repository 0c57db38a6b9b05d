#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "cluster/data/backlog.hpp"

// Whether the available segments of one data source have all their replicas. Druid reports only
// totals, and new segments are part of them. So a total of 0 is not the only proof.
namespace druidwatch::cluster {

/// What Druid reports for one tier that ever had enough servers.
struct MissingInTier {
    std::int64_t reported = 0;
    int wanted = 0;  ///< the most replicas of one segment that a rule wants in this tier
};

struct MissingReplicas {
    std::int64_t reported = 0;      ///< with those of unavailable segments
    std::int64_t of_available = 0;  ///< only those of segments that have a replica

    bool operator==(const MissingReplicas&) const = default;
};

/// Adds up the tiers, and takes away the replicas of the unavailable segments.
///
/// A segment that is newer than the last run of the duties is unavailable, but the tiers don't
/// report it yet. So the result does not fall below `before` while they report the same, unless
/// the unavailable segments are known to be old ones (`is_stalled`).
MissingReplicas corrected_count(std::span<const MissingInTier> tiers, std::int64_t unavailable,
                                MissingReplicas before, bool is_stalled);

/// One corrected count, with what the proofs need to know about it.
struct ReplicaCount {
    MissingReplicas missing{};
    Monotonic asked{};
    milliseconds patience{};  ///< for new replicas to be loaded
    double new_per_run = 0;   ///< the replicas of one hand-off
    /// A Historical has left with segments since all replicas were last proved.
    bool is_server_absent = false;
};

/// The usual proof. A new segment is reported as unavailable before a run counts its replicas. So
/// the correction may hide the replicas that went with a server, and then Druid must report none.
bool lacks_no_replica(const ReplicaCount& count);

/// With a hand-off in each run, no count is ever 0. The first list of Historicals looks like
/// loading, so this waits until `DataState::pace_in` no longer counts that list.
/// `unloaded` has the counts so far, also this one.
bool lacks_only_one_hand_off(const ReplicaCount& count, const Backlog& unloaded);

/// With such hand-offs, the count also stays above 0 after Druid has replaced the replicas of an
/// absent server. So a count as low as at the last proof is enough, if the cluster has not changed
/// for the whole patience. This can hide as many missing replicas as one hand-off has.
bool are_replicas_replaced(const ReplicaCount& count,
                           std::optional<std::int64_t> reported_at_last_proof,
                           std::optional<Monotonic> changed_at);

}  // namespace druidwatch::cluster
