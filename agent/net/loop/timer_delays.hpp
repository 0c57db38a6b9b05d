#pragma once

#include <deque>
#include <optional>

#include "base/time.hpp"

namespace druidwatch::net {

/// Records when this process could not read answers in the last minute: it got no CPU time, was
/// stopped, or was busy. It recognises this by timers that ran late. If a question timed out in
/// such a time, the server may be healthy.
class TimerDelays {
  public:
    static constexpr milliseconds kept = 1min;
    /// A timer may be late by this much, as on any busy machine.
    static constexpr milliseconds tolerance{5};

    /// Says when the next timer is due. Replaces the time that was given before.
    void due(Monotonic at) { due_ = at; }

    /// Says that the timer has run.
    void ran(Monotonic now);

    /// How long a timer was late between `from` and `to`. Delays below `shortest` do not count.
    std::chrono::nanoseconds late_time(Monotonic from, Monotonic to,
                                       milliseconds shortest = 0ms) const;

    /// Whether a timer was late for more than half of this time. Then an answer may have come
    /// without being read.
    bool could_not_listen(Monotonic from, Monotonic to) const {
        return 2 * late_time(from, to) > to - from;
    }

    /// Whether this process has too much to do: timers were late for a fifth of the last 10 s.
    /// As of the last timer, because each round asks this.
    bool is_overloaded() const { return is_overloaded_; }

    /// Says that a node has not answered.
    void note_missing_answer(Monotonic now) { answer_missed_at_ = now; }
    /// Whether this process is overloaded while answers are missing. As long as all nodes answer,
    /// being late does no harm.
    bool needs_spare_time() const { return needs_spare_time_; }

  private:
    struct Delay {
        Monotonic from;
        Monotonic to;
    };

    std::deque<Delay> delays_;
    std::optional<Monotonic> due_;
    std::optional<Monotonic> answer_missed_at_;
    bool is_overloaded_ = false;
    bool needs_spare_time_ = false;
};

}  // namespace druidwatch::net
