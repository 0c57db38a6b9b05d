#pragma once

#include "invariants/verdict.hpp"

// The rules about what keeps the Coordinator from loading segments: full Historicals, a tier
// without Historicals, and a pause.

namespace druidwatch::invariants::data {

/// The hold of unloaded segments if their tier is full or missing. Waiting would not load them.
inline constexpr milliseconds full_tier_hold = 0s;

/// The sizes of the Historicals in one of Druid's tiers, as the Coordinator counts them.
struct TierRoom {
    int servers = 0;
    double used = 0;      ///< bytes
    double capacity = 0;  ///< bytes
    std::string largest{};
    double largest_capacity = 0;
    /// The bytes that the others lack for the replicas of `largest`. 0 if each of them has these
    /// segments already, as with two Historicals and two replicas.
    double lacking = 0;

    double share() const { return used / capacity; }
};

/// Leaves out what gets no segments from the Coordinator: decommissioning servers, and clones.
cluster::ByDruidTier<TierRoom> room_of_tiers(const cluster::DataState& data);
bool can_all_tiers_heal(const cluster::DataState& data);

/// " The tier hot is 99 % full." for the tiers of these data sources that hardly take another
/// segment; else empty.
std::string full_tiers_of(const cluster::DataState& data,
                          const std::function<bool(const cluster::DataSource&)>& is_concerned);

/// " A rule of events wants 2 replicas in the tier cold, which has no Historical. There is only the
/// tier hot." Empty unless segments of this data source may wait for such a tier.
std::string missing_tier_of(const cluster::DataState& data, const std::string& name);

// These have no verdict until the Coordinator has answered.
Verdicts tier_full(const cluster::ClusterView& view, Monotonic now);
Verdicts no_room_to_heal(const cluster::ClusterView& view, Monotonic now);
Verdicts coordination_paused(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::data
