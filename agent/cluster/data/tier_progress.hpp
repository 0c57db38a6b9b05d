#pragma once

#include <cstdint>
#include <optional>

#include "base/time.hpp"

namespace druidwatch::cluster {

/// Decides whether the number of missing replicas in one tier falls.
///
/// Druid loads the newest segments first, whatever their data source. So the `Backlog` of an older
/// data source stands still while a tier fills. A count below all earlier ones is progress. After
/// a rise, only several falls are progress, because each hand-off lets the count rise and fall.
class TierProgress {
  public:
    /// `missing` is above 0. A tier that lacks no replica needs no such object.
    void update(std::int64_t missing, Monotonic now, milliseconds patience);

    /// There was progress within the patience before the last count.
    bool falls() const { return fell_at_.has_value(); }

  private:
    /// The counts since the last peak.
    struct Descent {
        std::int64_t peak = 0;
        std::int64_t low = 0;
        int falls = 0;  ///< how often `low` has changed
    };

    std::int64_t last_ = 0;
    std::int64_t lowest_ = 0;
    std::int64_t largest_fall_ = 0;  ///< from one count to the next
    Descent descent_;
    std::optional<Monotonic> fell_at_;
};

}  // namespace druidwatch::cluster
