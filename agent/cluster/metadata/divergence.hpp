#pragma once

#include "cluster/metadata/database_state.hpp"

namespace druidwatch::cluster {

/// PostgreSQL: a server's log ends at `end`, on `timeline`. Returns how many bytes of that log
/// `primary` lacks at least; nullopt if the positions don't show that. The primary must have been
/// asked later than the other server.
std::optional<std::int64_t> bytes_missing_at(const DatabaseState& primary, int timeline,
                                             LogPosition end);

/// Finds out whether a standby of PostgreSQL has log that the primary lacks, as after a failover
/// that lost commits. It remembers the result, because the primary's log soon grows past the
/// standby's position. From then on, the standby only seems to lag.
class Divergence {
  public:
    /// Takes each answer of the node.
    void follow(const DatabaseState& state);
    /// `earlier`: an answer of the node from before `primary` was asked.
    void compare(const DatabaseState& earlier, const DatabaseState& primary);

    /// How much log only this standby has, at least; 0 if none is known.
    std::int64_t bytes() const { return bytes_; }

  private:
    std::optional<LogPosition> replayed_;
    /// Without a receiver, a standby may tell an older timeline than the one that it has replayed.
    int streamed_timeline_ = 0;
    std::int64_t bytes_ = 0;
};

}  // namespace druidwatch::cluster
