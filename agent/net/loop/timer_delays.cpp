#include "net/loop/timer_delays.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace druidwatch::net {

void TimerDelays::ran(Monotonic now) {
    const auto due = std::exchange(due_, {});
    if (due && now > *due + tolerance) delays_.push_back({*due, now});
    while (!delays_.empty() && delays_.front().to + kept < now) delays_.pop_front();
    is_overloaded_ = 5 * late_time(now - 10s, now) > 10s;
    needs_spare_time_ = is_overloaded_ && answer_missed_at_ > now - 10s;
}

std::chrono::nanoseconds TimerDelays::late_time(Monotonic from, Monotonic to,
                                                milliseconds shortest) const {
    std::chrono::nanoseconds late{0};
    const auto add = [&](const Delay& delay) {
        if (delay.to - delay.from < shortest) return;
        late += std::max(std::min(delay.to, to) - std::max(delay.from, from),
                         Monotonic::duration::zero());
    };
    for (const auto& delay : delays_ | std::views::reverse) {
        if (delay.to <= from) break;
        add(delay);
    }
    // A timer may be late now and not have run yet. Its delay counts, too.
    if (due_) add({*due_, to});
    return late;
}

}  // namespace druidwatch::net
