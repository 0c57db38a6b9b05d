#pragma once

#include <algorithm>

#include "simulation/server.hpp"

namespace druidwatch::simulation {

/// Tells the simulated time, and whether the world can change now. The world changes only when a
/// time has come that somebody waits for. In all other steps the simulation skips the world.
class Clock {
  public:
    Time now() const { return now_; }

    /// Goes to the next step.
    void step() {
        now_ += step_length;
        // The world also moves in the step before. So all its times are up to date at the change.
        if (now_ + step_length < next_change_) return;
        next_change_ = Time::max();
        moves_until_ = now_ + settling;
    }

    /// Whether `time` has come. If it has not, the world will move at that time. Call it again in
    /// each step in which the world moves.
    bool has_reached(Time time) {
        if (time > now_) {
            next_change_ = std::min(next_change_, time);
            return false;
        }
        if (time >= now_ - step_length) moves_until_ = now_ + settling;
        return true;
    }

    bool is_world_moving() const { return now_ <= moves_until_; }

  private:
    /// A change in one part of the world reaches all other parts within this time.
    static constexpr milliseconds settling = 3 * step_length;

    Time now_{0};
    Time next_change_ = Time::max();
    Time moves_until_ = settling;
};

}  // namespace druidwatch::simulation
