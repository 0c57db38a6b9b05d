#pragma once

#include <deque>
#include <optional>

#include "base/time.hpp"

namespace druidwatch::net {

/// Records when this process could not read answers in the last minute: it got no CPU time, was
/// stopped, or was busy. It recognises this by timers that ran late, and `JobQueue` adds the times
/// in which answers were left unread. If a check timed out in such a time, the server may be
/// healthy.
class TimerDelays {
  public:
    static constexpr milliseconds kept = 1min;
    /// A timer may be late by this much, as on any busy machine.
    static constexpr milliseconds tolerance{5};

    /// Says when the next timer is due. Replaces the time that was given before.
    void due(Monotonic at) { due_ = at; }

    /// Says that the timer has run.
    void ran(Monotonic now);

    /// Adds a delay that no timer has shown. `to` is now.
    void add(Monotonic from, Monotonic to);

    /// How long a timer was late between `from` and `to`. Delays below `shortest` do not count.
    std::chrono::nanoseconds late_time(Monotonic from, Monotonic to,
                                       milliseconds shortest = 0ms) const;

    /// By how much this process may have slowed down a request between `from` and `to`. A server
    /// waits for its client only a few times, so only the longest delays count. Otherwise no
    /// timeout would ever count under a CPU limit, which stops the process ten times a second.
    std::chrono::nanoseconds delay_of_request(Monotonic from, Monotonic to) const;

    /// Whether this process may have caused more than half of the time that a request took.
    bool could_not_listen(Monotonic from, Monotonic to) const {
        return 2 * delay_of_request(from, to) > to - from;
    }

    /// Whether this process has too much to do: timers were late for a fifth of the last 10 s.
    /// As of the last timer, because each round asks this.
    bool is_overloaded() const { return is_overloaded_; }

  private:
    struct Delay {
        Monotonic from;
        Monotonic to;
    };

    /// Calls `visit` with the part of each delay that is between `from` and `to`.
    void for_each_delay(Monotonic from, Monotonic to, milliseconds shortest, auto visit) const;

    std::deque<Delay> delays_;  ///< oldest first; they don't overlap
    std::optional<Monotonic> due_;

    bool is_overloaded_ = false;
};

}  // namespace druidwatch::net
