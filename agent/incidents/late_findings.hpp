#pragma once

#include "history/parts.hpp"

namespace druidwatch::incidents {

/// What the violated alerts say about the times of one broken part.
struct FaultTimes {
    Monotonic began;         ///< now, unless the fault was found late
    Monotonic last_failure;  ///< now, unless each of the faults comes and goes
};

/// Finds how far back the new state of one part reaches.
///
/// For example, the Brokers stall again and again for a minute. The agent proves that series after
/// 50 s, and its end two minutes after the last stall. The report must have the one minute.
class LateFindings {
  public:
    /// Call it for each snapshot. `times` is nullopt if no alert of the part is violated.
    std::chrono::microseconds take(history::PartState state, std::optional<FaultTimes> times,
                                   Monotonic now);

  private:
    /// Since then, the part was recorded and watched, and in no maintenance.
    std::optional<Monotonic> revisable_since_;
    std::optional<Monotonic> broken_since_;
    Monotonic failed_at_{};
    /// When an alert last said that nothing has failed since `failed_at_`.
    std::optional<Monotonic> calm_seen_at_;
};

}  // namespace druidwatch::incidents
