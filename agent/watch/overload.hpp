#pragma once

#include "base/time.hpp"

namespace druidwatch::watch {

/// Decides when the agent tells that it is short of CPU time. Some late seconds are usual after a
/// start, after a pause, and at the beginning of a large outage.
class Overload {
  public:
    /// Call it every second.
    void note(bool are_checks_late, Monotonic now) {
        // The long time keeps an agent at its limit from telling it again and again.
        if (!are_checks_late && now - last_late_ > (has_lasted() ? 60s : 5s)) times_late_ = 0;
        if (!are_checks_late) return;
        last_late_ = now;
        if (!has_lasted()) ++times_late_;
    }

    bool has_lasted() const { return times_late_ == 10; }

  private:
    int times_late_ = 0;
    Monotonic last_late_;
};

}  // namespace druidwatch::watch
