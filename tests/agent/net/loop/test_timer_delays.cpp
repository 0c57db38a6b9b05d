#include "../on_loop.hpp"
#include "net/loop/timer_delays.hpp"

namespace test_timer_delays {

using namespace druidwatch;
using namespace druidwatch::net;

namespace {

constexpr Monotonic start{1h};

}  // namespace

TEST_CASE("a timer that runs when it is due has no delay") {
    TimerDelays delays;
    delays.due(start + 100ms);
    delays.ran(start + 100ms + TimerDelays::tolerance);
    delays.due(start + 200ms);
    CHECK(delays.late_time(start, start + 150ms) == 0ms);
    CHECK_FALSE(delays.could_not_listen(start, start + 150ms));
}

TEST_CASE("only the part of a delay within the given time counts") {
    TimerDelays delays;
    delays.due(start + 100ms);
    delays.ran(start + 400ms);
    CHECK(delays.late_time(start, start + 500ms) == 300ms);
    CHECK(delays.late_time(start + 200ms, start + 300ms) == 100ms);
    CHECK(delays.late_time(start + 450ms, start + 500ms) == 0ms);
}

TEST_CASE("a timer that is due and has not run yet is late") {
    TimerDelays delays;
    delays.due(start + 100ms);
    CHECK(delays.late_time(start, start + 300ms) == 200ms);
}

TEST_CASE("a loop whose timers were late for more than half of the time could not listen") {
    TimerDelays delays;
    for (auto at = start + 100ms; at < start + 800ms; at += 200ms) {
        delays.due(at);
        delays.ran(at + 100ms);
    }
    CHECK(delays.could_not_listen(start + 100ms, start + 800ms));
    CHECK_FALSE(delays.could_not_listen(start, start + 800ms));
}

TEST_CASE("while a process is stopped, it can't listen") {
    TimerDelays delays;
    delays.due(start + 100ms);
    delays.ran(start + 20s);
    delays.due(start + 20100ms);
    CHECK(delays.could_not_listen(start, start + 20s));
    CHECK_FALSE(delays.could_not_listen(start + 20s, start + 20050ms));
}

TEST_CASE("a process whose timers were late for a fifth of ten seconds is overloaded") {
    TimerDelays delays;
    delays.due(start + 10s);
    delays.ran(start + 12s);
    CHECK_FALSE(delays.is_overloaded());
    delays.due(start + 13s);
    delays.ran(start + 13100ms);
    CHECK(delays.is_overloaded());
    delays.ran(start + 21s);
    CHECK_FALSE(delays.is_overloaded());
}

TEST_CASE("a delay of more than a minute ago is forgotten") {
    TimerDelays delays;
    delays.due(start + 100ms);
    delays.ran(start + 1s);
    delays.due(start + 1min + 2s);
    delays.ran(start + 1min + 2s);
    CHECK(delays.late_time(start, start + 1s) == 0ms);
}

TEST_CASE("a busy loop knows that it could not listen, because a timer was due") {
    Loop loop;
    run(loop, [&]() -> Task<void> {
        const Timer due(loop.wheel(), loop.in(10ms), [] {});
        const auto held_up = loop.now().mono;
        while (loop.now().mono < held_up + 400ms) continue;
        CHECK(loop.wheel().delays().could_not_listen(held_up, loop.now().mono));
        co_await loop.wheel().sleep_until(loop.in(0ms));
        CHECK(loop.wheel().delays().could_not_listen(held_up, held_up + 400ms));
        // The answer that did not come, and the request that got no turn, say nothing about a node.
        for (const auto& [reason, missed] : {std::pair(Reason::timed_out, true),
                                             {Reason::unreachable, true},
                                             {Reason::refused, false}}) {
            CHECK(loop.may_have_missed({reason, {}, {}, {}}, held_up, held_up + 400ms) == missed);
        }
    });
}

TEST_CASE("an alarm for a time that has passed is due now, and not late") {
    Loop loop;
    run(loop, [&]() -> Task<void> {
        const auto now = loop.now().mono;
        co_await loop.wheel().sleep_until(now - 10s);
        CHECK(loop.wheel().delays().late_time(now - 10s, now) < 1s);
    });
}

TEST_CASE("under a CPU limit, a request waits only for some of the many short stops") {
    TimerDelays delays;
    for (auto at = start; at < start + 2s; at += 100ms) delays.add(at + 5ms, at + 100ms);
    CHECK(delays.late_time(start, start + 2s) == 1900ms);
    CHECK(delays.delay_of_request(start, start + 2s) == 760ms);
    CHECK_FALSE(delays.could_not_listen(start, start + 2s));

    SECTION("unless the loop never got to read all answers between them") {
        delays.add(start + 50ms, start + 2s);
        CHECK(delays.late_time(start, start + 2s) == 1995ms);
        CHECK(delays.could_not_listen(start, start + 2s));
    }
}

TEST_CASE("an overloaded loop gives a server its whole time, and a dropped client blames itself") {
    Loop loop([] { return Instant{start + 3s, {}}; });
    const Failure dropped{.reason = Reason::closed};
    CHECK(loop.with_own_delay(2s) == 2s);
    CHECK_FALSE(loop.may_have_missed(dropped, start, start + 3s));
    loop.wheel().delays().due(start);
    loop.wheel().delays().ran(start + 2500ms);
    CHECK(loop.with_own_delay(2s) == 3500ms);
    CHECK(loop.may_have_missed(dropped, start, start + 3s));
    CHECK_FALSE(loop.may_have_missed(dropped, start, start + 100ms));
}

}  // namespace test_timer_delays
