#include "net/loop/timer_delays.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <ranges>
#include <utility>

namespace druidwatch::net {

void TimerDelays::ran(Monotonic now) {
    if (const auto due = std::exchange(due_, {})) add(*due, now);
    while (!delays_.empty() && delays_.front().to + kept < now) delays_.pop_front();
    is_overloaded_ = 5 * late_time(now - 10s, now) > 10s;
}

void TimerDelays::add(Monotonic from, Monotonic to) {
    if (to - from <= tolerance) return;
    for (; !delays_.empty() && delays_.back().to >= from; delays_.pop_back())
        from = std::min(from, delays_.back().from);
    delays_.push_back({from, to});
}

void TimerDelays::for_each_delay(Monotonic from, Monotonic to, milliseconds shortest,
                                 auto visit) const {
    const auto visit_part = [&](const Delay& delay) {
        const auto part = std::min(delay.to, to) - std::max(delay.from, from);
        if (delay.to - delay.from >= shortest && part > 0s) visit(part);
    };
    for (const auto& delay : delays_ | std::views::reverse) {
        if (delay.to <= from) break;
        visit_part(delay);
    }
    // A timer may be late now and not have run yet. Its delay counts, too.
    if (due_) visit_part({delays_.empty() ? *due_ : std::max(*due_, delays_.back().to), to});
}

std::chrono::nanoseconds TimerDelays::late_time(Monotonic from, Monotonic to,
                                                milliseconds shortest) const {
    std::chrono::nanoseconds late{0};
    for_each_delay(from, to, shortest, [&](auto delay) { late += delay; });
    return late;
}

std::chrono::nanoseconds TimerDelays::delay_of_request(Monotonic from, Monotonic to) const {
    // A login to PostgreSQL has the most steps: the connection, three for TLS, three for the
    // password, and the statement.
    std::array<std::chrono::nanoseconds, 8> longest{};
    for_each_delay(from, to, 0ms, [&](auto delay) {
        auto& least = *std::ranges::min_element(longest);
        least = std::max(least, delay);
    });
    return std::reduce(longest.begin(), longest.end());
}

}  // namespace druidwatch::net
