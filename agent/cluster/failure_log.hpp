#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

/// How often one check failed for one reason, between `first` and `last`.
struct FailurePeriod {
    Reason reason;
    Instant first;
    Instant last;
    std::uint32_t times = 1;
};

/// Remembers the failures of one check in the last hour. A period begins with a failure and
/// takes all failures for the same reason in the next five minutes. When the log is full, it drops
/// the oldest period.
class FailureLog {
  public:
    static constexpr std::chrono::hours span{1};
    static constexpr std::chrono::minutes period_length{5};
    static constexpr std::size_t capacity = 24;

    void note(Reason reason, Instant at);

    /// The failures of about the last hour: one entry for each reason, the newest first. An entry
    /// may begin up to five minutes earlier. After very many failures, the oldest are missing.
    std::vector<FailurePeriod> last_hour(Monotonic now) const;

  private:
    std::vector<FailurePeriod> periods_;  ///< ordered by their beginning
};

}  // namespace druidwatch::cluster
