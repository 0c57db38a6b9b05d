#include "net/loop/timer_wheel.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace druidwatch::net {
namespace {

constexpr auto nothing_armed = std::numeric_limits<std::int64_t>::max();
constexpr Monotonic::duration farthest = std::chrono::hours(24 * 365);

// Returns the first slot that does not begin before `when`.
std::int64_t slot_of(Monotonic when) {
    const auto ms = std::chrono::ceil<milliseconds>(when.time_since_epoch()).count();
    return (ms + TimerWheel::slot.count() - 1) / TimerWheel::slot.count();
}

// Returns the slot that is due now.
std::int64_t current_slot(Monotonic now) {
    return std::chrono::floor<milliseconds>(now.time_since_epoch()) / TimerWheel::slot;
}

}  // namespace

TimerWheel::TimerWheel(boost::asio::io_context& context, Clock clock)
    : clock_(std::move(clock)), timer_(context), armed_for_(nothing_armed) {}

Task<void> TimerWheel::sleep_until(Monotonic when) {
    Waiter waiter;
    const Timer timer(*this, when, [&waiter] { waiter.wake(); });
    co_await waiter.wait();
}

TimerWheel::Slots::iterator TimerWheel::add(Monotonic when, Entry& entry) {
    // A time too far in the future would overflow when the timer is set. And if the time has
    // passed already, the alarm is due now: it is not late.
    const auto now = clock_().mono;
    const auto number = std::max(slot_of(std::min(when, now + farthest)), current_slot(now));
    const auto its_slot = slots_.try_emplace(number).first;
    its_slot->second.push_back(entry);
    ++size_;
    // If the time of the timer has passed, somebody has set the clock forward, and the timer must
    // be set again. But if the timer was set for a time in the past, it expires as soon as the loop
    // gets to it. Setting it again would only delay it.
    const bool has_passed = !expires_at_once_ && armed_for_ < slot_of(now);
    if (number < armed_for_ || has_passed) arm();
    return its_slot;
}

void TimerWheel::remove(Slots::iterator its_slot, Entry& entry) {
    auto& entries = its_slot->second;
    entries.erase(entries.iterator_to(entry));
    --size_;
    if (entries.empty()) slots_.erase(its_slot);
}

void TimerWheel::arm() {
    if (slots_.empty()) return;
    armed_for_ = slots_.begin()->first;
    const Monotonic due{slot * armed_for_};
    const auto pause = due - clock_().mono;
    expires_at_once_ = pause <= Monotonic::duration::zero();
    delays_.due(due);
    timer_.set(pause, [this] { ring(); });
}

void TimerWheel::ring() {
    armed_for_ = nothing_armed;
    const auto now = clock_().mono;
    delays_.ran(now);
    const auto due = current_slot(now);
    while (!slots_.empty() && slots_.begin()->first <= due) {
        auto& entry = slots_.begin()->second.front();
        remove(slots_.begin(), entry);
        auto on_due = std::move(entry.on_due);  // the callback may destroy the alarm
        on_due();
    }
    arm();
}

Timer::Timer(TimerWheel& wheel, Monotonic when, std::move_only_function<void()> on_due)
    : wheel_(wheel), entry_{{}, std::move(on_due)}, slot_(wheel.add(when, entry_)) {}

Timer::~Timer() {
    if (entry_.is_linked()) wheel_.remove(slot_, entry_);
}

Task<bool> Wakeup::wait_until(Monotonic when) {
    while (!woken_ && wheel_.now().mono < when) {
        const Timer timer(wheel_, when, [this] { waiter_.wake(); });
        co_await waiter_.wait();
    }
    co_return std::exchange(woken_, false);
}

void Wakeup::wake() {
    woken_ = true;
    waiter_.wake();
}

}  // namespace druidwatch::net
