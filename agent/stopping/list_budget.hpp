#pragma once

#include <algorithm>

#include "cluster/data/count_schedule.hpp"

namespace druidwatch::stopping {

/// Keeps the lists of segments within the budget that the agent has for its counts: 0.7 % of the
/// Coordinator's time.
///
/// For example, the lists of a million replicas take 5 s, so the next reading is due after 750 s.
/// But a person may ask several times in a row. So the lists may be read up to an hour ahead of the
/// budget.
class ListBudget {
  public:
    static constexpr milliseconds advance = 1h;

    void spend(Monotonic::duration took, Monotonic now) {
        paid_at_ = std::max(paid_at_, now - took) + cluster::pause_per_cost * took;
    }

    /// How long the next reading must wait. While a Historical is away, it gets only a small
    /// advance: `--wait` would use all of it before the answer can be yes.
    Monotonic::duration pause(Monotonic now, bool is_historical_away) const {
        return std::max(now, paid_at_ - (is_historical_away ? advance / 20 : advance)) - now;
    }

  private:
    Monotonic paid_at_{};
};

}  // namespace druidwatch::stopping
