#include "probes/cadence.hpp"

#include <functional>

namespace druidwatch::probes {
namespace {

constexpr milliseconds shortest{1};

}  // namespace

Cadence::Cadence(config::PollInterval intervals, milliseconds phase, Monotonic start,
                 milliseconds first_within)
    : intervals_{std::max(intervals.interval, shortest), std::max(intervals.fast, shortest)},
      phase_(phase),
      on_grid_(first_after(start)),
      wanted_by_(start + phase % std::clamp(first_within, shortest, interval())) {}

milliseconds Cadence::phase_of(std::string_view target) {
    // A range of some days is enough, because a phase is only used modulo an interval.
    constexpr std::size_t longest = 1 << 30;
    return milliseconds{std::hash<std::string_view>{}(target) % longest};
}

Monotonic Cadence::due_in_batch() const {
    using Batches = std::chrono::duration<std::int64_t, std::ratio<1, 20>>;
    return interval() < Batches(2) ? due() : Monotonic(std::chrono::ceil<Batches>(due()));
}

Monotonic Cadence::first_after(Monotonic now) const {
    const auto into_interval = (now.time_since_epoch() - phase_ % interval()) % interval();
    return now - into_interval + interval();
}

void Cadence::begun(Monotonic now) {
    if (now > on_grid_) missed_ += static_cast<std::uint32_t>((now - on_grid_) / interval());
    on_grid_ = first_after(now);
    wanted_by_ = Monotonic::max();
}

void Cadence::finished(Monotonic now) {
    if (now <= on_grid_) return;
    const auto next = first_after(now);
    missed_ += static_cast<std::uint32_t>((next - on_grid_) / interval());
    on_grid_ = next;
}

void Cadence::skip_rare_round(Monotonic last_begun) {
    if (wanted_by_ < on_grid_) return;
    // Checks that are rarer still cost nearly nothing.
    if (interval() >= 10s && interval() <= 1min) finished(last_begun + interval());
}

bool Cadence::set_fast(bool so, Monotonic now) {
    const auto before = interval();
    is_fast_ = so;
    if (interval() == before) return false;
    // The shorter interval must not delay a round that is almost due.
    on_grid_ = so ? std::min(on_grid_, first_after(now)) : first_after(now);
    return true;
}

}  // namespace druidwatch::probes
