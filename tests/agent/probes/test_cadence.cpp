#include "probes/cadence.hpp"
#include "support/catch.hpp"

namespace test_cadence {

using namespace druidwatch;
using probes::Cadence;

namespace {

constexpr config::PollInterval intervals{.interval = 10s, .fast = 1s};

Monotonic at(milliseconds since_epoch) { return Monotonic{} + since_epoch; }

}  // namespace

TEST_CASE("the first round comes within a second, the next ones at regular times") {
    Cadence cadence(intervals, 3'700ms, at(100s));
    CHECK(cadence.due() == at(100'700ms));
    cadence.begun(at(100'700ms));
    CHECK(cadence.due() == at(103'700ms));
    cadence.finished(at(100'710ms));
    CHECK(cadence.due() == at(103'700ms));
    cadence.begun(at(103'702ms));
    CHECK(cadence.due() == at(113'700ms));
}

TEST_CASE("a batch has the rounds of 50 ms, unless their interval is nearly as short") {
    CHECK(Cadence(intervals, 701ms, at(100s)).due_in_batch() == at(100'750ms));
    CHECK(Cadence(intervals, 750ms, at(100s)).due_in_batch() == at(100'750ms));
    CHECK(Cadence({.interval = 60ms, .fast = 60ms}, 1ms, at(100s)).due_in_batch() == at(100'001ms));
}

TEST_CASE("the first rounds are spread over the given time, or come at once if it is 0") {
    CHECK(Cadence(intervals, 3'700ms, at(100s), 5s).due() == at(103'700ms));
    CHECK(Cadence(intervals, 3'700ms, at(100s), 0ms).due() == at(100s));
}

TEST_CASE("if the interval is shorter than a second, the first round comes within one interval") {
    Cadence cadence({.interval = 250ms, .fast = 250ms}, 600ms, at(100s));
    CHECK(cadence.due() == at(100'100ms));
}

TEST_CASE(
    "a long round misses the rounds that were due meanwhile, and the next one comes at its regular "
    "time") {
    Cadence cadence(intervals, 0ms, at(100s));
    cadence.begun(at(100s));
    cadence.finished(at(135s));
    CHECK(cadence.missed_rounds() == 3);  // of 110, 120 and 130
    CHECK(cadence.due() == at(140s));
}

TEST_CASE("a round that ends in time misses no other one") {
    Cadence cadence(intervals, 0ms, at(100s));
    cadence.begun(at(100s));
    cadence.finished(at(110s));
    CHECK(cadence.missed_rounds() == 0);
    CHECK(cadence.due() == at(110s));
}

TEST_CASE("an extra round between two regular ones does not move them") {
    Cadence cadence(intervals, 0ms, at(100s));
    cadence.begun(at(100s));
    cadence.begun(at(104s));
    cadence.finished(at(104s));
    CHECK(cadence.due() == at(110s));
    CHECK(cadence.missed_rounds() == 0);
}

TEST_CASE("an extra round can only be earlier than the regular one") {
    Cadence cadence(intervals, 0ms, at(100s));
    cadence.begun(at(100s));
    cadence.due_by(at(101s));
    cadence.finished(at(100'500ms));
    CHECK(cadence.due() == at(101s));
    cadence.begun(at(101s));
    CHECK(cadence.due() == at(110s));
    cadence.due_by(at(111s));
    CHECK(cadence.due() == at(110s));
    CHECK(cadence.missed_rounds() == 0);
}

TEST_CASE("the shorter interval counts at once, and the normal one again after the suspicion") {
    Cadence cadence(intervals, 200ms, at(100s));
    cadence.begun(at(100'200ms));
    cadence.set_fast(true, at(101'500ms));
    CHECK(cadence.due() == at(102'200ms));
    cadence.begun(at(102'200ms));
    CHECK(cadence.due() == at(103'200ms));
    cadence.set_fast(true, at(102'900ms));
    CHECK(cadence.due() == at(103'200ms));
    cadence.set_fast(false, at(103s));
    CHECK(cadence.due() == at(110'200ms));
    CHECK(cadence.missed_rounds() == 0);
}

TEST_CASE("a short suspicion before the first round does not delay that round") {
    Cadence cadence({.interval = 1h, .fast = 5min}, 700ms, at(100s));
    cadence.set_fast(true, at(100'100ms));
    CHECK(cadence.due() == at(100'700ms));
    cadence.set_fast(false, at(100'200ms));
    CHECK(cadence.due() == at(100'700ms));
    cadence.begun(at(100'700ms));
    CHECK(cadence.due() > at(101s));
}

TEST_CASE("a short suspicion does not delay a round that is due soon") {
    Cadence cadence({.interval = 1h, .fast = 5min}, 0ms, at(100s));
    cadence.begun(at(100s));
    cadence.due_by(at(103s));
    cadence.finished(at(102s));
    cadence.set_fast(true, at(102'500ms));
    cadence.set_fast(false, at(102'600ms));
    CHECK(cadence.due() == at(103s));
}

TEST_CASE("an extra round that is asked for during another round comes when that one ends") {
    Cadence cadence(intervals, 0ms, at(100s));
    cadence.begun(at(100s));
    cadence.due_by(at(101s));
    cadence.finished(at(115s));
    CHECK(cadence.due() == at(101s));
    CHECK(cadence.missed_rounds() == 1);
}

TEST_CASE("each target has its own phase, so targets are spread over the interval") {
    CHECK(Cadence::phase_of("m1:8081 isLeader") == Cadence::phase_of("m1:8081 isLeader"));
    std::array<int, 10> tenths{};
    for (int i = 0; i < 1000; ++i) {
        const auto phase = Cadence::phase_of("broker" + std::to_string(i) + ":8082") % 1'000ms;
        REQUIRE(phase >= 0ms);
        ++tenths[static_cast<std::size_t>(phase / 100ms)];
    }
    for (const auto count : tenths) CHECK(count > 50);
}

TEST_CASE("an interval of 0 counts as a millisecond, so there is no endless loop") {
    Cadence cadence({.interval = 0ms, .fast = 0ms}, 5ms, at(100s));
    cadence.begun(at(100s));
    CHECK(cadence.due() == at(100'001ms));
}

TEST_CASE("members whose phases differ are asked one after the other") {
    std::vector<Monotonic> due;
    for (int member = 0; member < 3; ++member) {
        Cadence cadence({.interval = 6s, .fast = 500ms}, member * 2s, at(60s));
        cadence.begun(at(60s));
        due.push_back(cadence.due());
    }
    CHECK(due == std::vector{at(66s), at(62s), at(64s)});
}

TEST_CASE("rounds are missed while an earlier round waits for CPU time, and rare ones give way") {
    Cadence cadence(intervals, 0ms, at(100s));
    cadence.begun(at(100s));
    cadence.begun(at(135s));
    CHECK(cadence.missed_rounds() == 2);
    cadence.skip_rare_round(at(135s));
    CHECK(cadence.due() == at(150s));

    Cadence frequent({.interval = 1s, .fast = 1s}, 0ms, at(100s));
    frequent.begun(at(100'500ms));
    frequent.skip_rare_round(at(100'500ms));
    CHECK(frequent.due() == at(101s));
}

}  // namespace test_cadence
