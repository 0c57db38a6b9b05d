#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include <boost/asio/io_context.hpp>
#include <boost/intrusive/list.hpp>

#include "base/time.hpp"
#include "net/loop/system_timer.hpp"
#include "net/loop/task.hpp"
#include "net/loop/timer_delays.hpp"
#include "net/loop/waiter.hpp"

namespace druidwatch::net {

/// Runs all timers of the loop with one timer of the system, in slots of 5 ms. So thousands of
/// probes wake the process once per slot, not once each. No timer expires early, and it is late by
/// one slot at most.
class TimerWheel {
  public:
    static constexpr milliseconds slot{5};

    TimerWheel(boost::asio::io_context& context, Clock clock);

    Task<void> sleep_until(Monotonic when);

    Instant now() const { return clock_(); }

    std::size_t size() const { return size_; }  ///< the timers that wait

    const TimerDelays& delays() const { return delays_; }
    TimerDelays& delays() { return delays_; }

  private:
    friend class Timer;
    /// The part of an alarm that is in a slot.
    struct Entry : boost::intrusive::list_base_hook<> {
        std::move_only_function<void()> on_due;
    };
    using Slots = std::map<std::int64_t, boost::intrusive::list<Entry>>;

    Slots::iterator add(Monotonic when, Entry& entry);
    void remove(Slots::iterator its_slot, Entry& entry);
    void arm();
    void ring();

    Clock clock_;
    SystemTimer timer_;
    Slots slots_;
    std::size_t size_ = 0;
    std::int64_t armed_for_;
    bool expires_at_once_ = false;  ///< the timer was set for a time that had passed already
    TimerDelays delays_;
};

/// Calls `on_due` once at the given time, unless the alarm is destroyed before. The callback may
/// destroy the alarm.
class Timer {
  public:
    Timer(TimerWheel& wheel, Monotonic when, std::move_only_function<void()> on_due);
    ~Timer();
    Timer(const Timer&) = delete;
    Timer& operator=(const Timer&) = delete;

  private:
    TimerWheel& wheel_;
    TimerWheel::Entry entry_;
    TimerWheel::Slots::iterator slot_;
};

/// A sleep that another coroutine can end early. So a sign of trouble makes a probe ask at once.
class Wakeup {
  public:
    explicit Wakeup(TimerWheel& wheel) : wheel_(wheel) {}

    /// Returns true if `wake` was called before `when`. If nobody waits then, the next wait ends at
    /// once.
    Task<bool> wait_until(Monotonic when);

    void wake();

  private:
    TimerWheel& wheel_;
    Waiter waiter_;
    bool woken_ = false;
};

}  // namespace druidwatch::net
