#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "base/time.hpp"

namespace druidwatch {

/// Counts how long a verdict has been violated. Time without evidence does not count, so that a
/// few old answers can't prove a fault.
class Hold {
  public:
    explicit Hold(Monotonic::duration counted = {}) : counted_(counted) {}

    /// Counts the time since `run`, and no more. Call it first for each new verdict.
    void pause(Monotonic now) {
        if (const auto since = std::exchange(runs_since_, {})) counted_ += now - *since;
    }

    /// Goes on counting, because the verdict is violated. Returns how much of the counted time the
    /// answers prove. `length` is the whole hold. For `last_proof`, see `Verdict::last_proof`.
    Monotonic::duration run(Monotonic now, milliseconds length,
                            std::optional<Monotonic> last_proof) {
        runs_since_ = now;
        // A violation with another kind of proof does not confirm the earlier one.
        if (!last_proof) counted_ -= std::min(unconfirmed_, counted_);
        unconfirmed_ = {};
        // While a hold runs, the next answer is due after the fast interval and the timeout, 2 s
        // each. One answer never proves more than half a hold.
        if (last_proof && length > 0ms)
            unconfirmed_ =
                now - std::min(*last_proof + std::min<milliseconds>(4s, length / 2), now);
        return counted_ - unconfirmed_;
    }

    /// For a time in which the agent could not listen.
    void leave_out(Monotonic::duration time) {
        if (runs_since_) *runs_since_ += time;
    }

    Monotonic::duration counted() const { return counted_; }

  private:
    Monotonic::duration counted_;
    Monotonic::duration unconfirmed_{};  ///< the end of that time, which no answer proves yet
    std::optional<Monotonic> runs_since_;
};

}  // namespace druidwatch
