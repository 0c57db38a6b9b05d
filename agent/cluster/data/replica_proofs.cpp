#include "cluster/data/replica_proofs.hpp"

#include <algorithm>

namespace druidwatch::cluster {

MissingReplicas corrected_count(std::span<const MissingInTier> tiers, std::int64_t unavailable,
                                MissingReplicas before, bool is_stalled) {
    MissingReplicas missing;
    for (const auto& [reported, wanted] : tiers) {
        missing.reported += reported;
        missing.of_available += std::max<std::int64_t>(0, reported - unavailable * wanted);
    }
    if (missing.reported == before.reported && !is_stalled)
        missing.of_available = std::max(missing.of_available, before.of_available);
    return missing;
}

bool lacks_no_replica(const ReplicaCount& count) {
    return count.missing.of_available == 0 &&
           !(count.is_server_absent && count.missing.reported > 0);
}

bool lacks_only_one_hand_off(const ReplicaCount& count, const Backlog& unloaded) {
    return !count.is_server_absent && !unloaded.is_stalled() &&
           unloaded.was_never_empty_since(count.asked - count.patience / 2) &&
           static_cast<double>(count.missing.of_available) <= count.new_per_run;
}

bool are_replicas_replaced(const ReplicaCount& count,
                           std::optional<std::int64_t> reported_at_last_proof,
                           std::optional<Monotonic> changed_at) {
    const bool has_changed_lately = changed_at && *changed_at >= count.asked - count.patience;
    return count.is_server_absent && !has_changed_lately && reported_at_last_proof &&
           count.missing.reported <= *reported_at_last_proof &&
           static_cast<double>(count.missing.reported) <= count.new_per_run;
}

}  // namespace druidwatch::cluster
