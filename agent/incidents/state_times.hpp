#pragma once

#include <algorithm>

#include "history/parts.hpp"

namespace druidwatch::incidents {

/// How long one part was in each state.
class StateTimes {
  public:
    WallTime::duration& operator[](history::PartState state) {
        return times_[static_cast<std::size_t>(state)];
    }
    double seconds_of(history::PartState state) const {
        return std::chrono::duration<double>(times_[static_cast<std::size_t>(state)]).count();
    }

    /// Counts the rest of a period as unrecorded. If the clock was set back, the recorded time may
    /// be longer than the period.
    void fill_up(WallTime::duration period) {
        for (const auto time : times_) period -= std::min(period, time);
        (*this)[history::PartState::unrecorded] += period;
    }

  private:
    std::array<WallTime::duration, history::all_part_states.size()> times_{};
};

}  // namespace druidwatch::incidents
