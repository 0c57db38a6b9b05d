#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "base/time.hpp"
#include "config/config.hpp"

namespace druidwatch::probes {

/// Says when a check is due. Its rounds are one interval apart. Each target begins them at
/// another moment (its phase), so that thousands of targets are not asked at once. The first round
/// comes soon, even if the interval is long. If a round was due while the one before still ran, it
/// counts as missed and is not asked later.
class Cadence {
  public:
    /// `phase` is the moment within the interval. It may be longer than the interval, but not
    /// negative. Nothing is due before `start`. The first round comes within `first_within` after
    /// it.
    Cadence(config::PollInterval intervals, milliseconds phase, Monotonic start,
            milliseconds first_within = 1s);

    /// Returns the phase of a target. It is the same after every start of the agent.
    static milliseconds phase_of(std::string_view target);

    Monotonic due() const { return std::min(on_grid_, wanted_by_); }
    /// The same, but up to 50 ms later, together with the rounds of other targets. Twenty batches a
    /// second need much less CPU time than single requests.
    Monotonic due_in_batch() const;

    milliseconds fast_interval() const { return intervals_.fast; }

    /// Call it when a round begins, whether the round was due or not.
    void begun(Monotonic now);
    void finished(Monotonic now);
    /// Halves the rate of a check with a long interval. Its answer counts for three intervals, so
    /// the node does not become unknown.
    void skip_rare_round(Monotonic last_begun);

    /// The next round comes at this time at the latest, whatever the interval is.
    void due_by(Monotonic at) { wanted_by_ = std::min(wanted_by_, at); }

    /// Changes to the fast interval, or back to the normal one, at once. False if it was that
    /// already.
    bool set_fast(bool so, Monotonic now);

    /// Counts a round as missed, although it began in time.
    void count_missed_round() { ++missed_; }
    std::uint64_t missed_rounds() const { return missed_; }

  private:
    milliseconds interval() const { return is_fast_ ? intervals_.fast : intervals_.interval; }
    Monotonic first_after(Monotonic now) const;

    config::PollInterval intervals_;
    milliseconds phase_;
    bool is_fast_ = false;
    std::uint32_t missed_ = 0;
    Monotonic on_grid_;    ///< the next round by the interval
    Monotonic wanted_by_;  ///< the latest time for the next round; max(): no limit
};

}  // namespace druidwatch::probes
