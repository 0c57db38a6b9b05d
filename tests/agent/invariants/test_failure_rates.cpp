#include <cmath>
#include <random>

#include "analysis/rates/thresholds.hpp"
#include "support/catch.hpp"

namespace test_failure_rates {

using namespace druidwatch;
using namespace druidwatch::analysis;
using cluster::Intermittence;

namespace {

const Failure error{.reason = Reason::unavailable, .http_status = 500};
const Failure refusal{.reason = Reason::refused};
const Failure timeout{.reason = Reason::timed_out};

/// One check of one node.
struct Polled {
    /// Sends a request after `pause`, and gets the result after `takes`.
    void ask(milliseconds pause, const Failure* failure, milliseconds takes = 0ms) {
        const auto asked = now + pause;
        now = asked + takes;
        window.add_request(asked, {now, {}}, failure, 30s);
    }
    void ask_each_second(int times, const Failure* failure) {
        for (int i = 0; i < times; ++i) ask(1s, failure);
    }
    long percent(milliseconds span) const {
        return std::lround(100 * window.rate(now, span).share);
    }
    Intermittence as_node() const { return fails_often(window, {}, now); }
    Intermittence as_service() const { return fails_mostly(std::array{&window}, now); }

    Monotonic now{1h};
    cluster::OutcomeWindow window;
};

}  // namespace

TEST_CASE("many requests during a fault do not raise its share") {
    Polled node;
    node.ask_each_second(90, nullptr);
    for (int i = 0; i < 40; ++i) node.ask(250ms, &error);
    CHECK(node.percent(100s) == 10);
}

TEST_CASE("a quick request after each error does not lower the share") {
    std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the same in each run
    Polled node;
    bool has_failed = false;
    for (int i = 0; i < 1000; ++i) {
        const auto pause = has_failed ? 200ms : 1s;
        has_failed = random() % 100 < 30;
        node.ask(pause, has_failed ? &error : nullptr);
    }
    CHECK(std::abs(node.percent(5min) - 30) <= 5);
}

TEST_CASE("a pause lasts until its late answer, and not since the previous query") {
    Polled node;
    node.ask(10s, nullptr);
    node.ask(10s, &timeout, 2s);
    node.ask(250ms, nullptr, 750ms);
    CHECK(node.percent(100s) == 4);
}

TEST_CASE("a query that is repeated at once through a proxy counts like the first one") {
    Polled router;
    for (int i = 0; i < 30; ++i) {
        router.ask(10s, &error);
        router.ask(1ms, nullptr);
    }
    CHECK(router.percent(2min) == 50);
}

TEST_CASE("one outage and a few single errors are no rate") {
    Polled node;
    for (int i = 0; i < 3; ++i) {
        node.ask(1s, &error);
        node.ask_each_second(20, nullptr);
    }
    node.ask_each_second(90, &refusal);
    CHECK(node.as_node() == Intermittence::none);
    CHECK(node.as_service() == Intermittence::none);
    CHECK(node.window.fails_steadily());
}

TEST_CASE("the fourth restart is a fault, however short the restarts are") {
    Polled node;
    for (int restart = 1; restart <= 4; ++restart) {
        node.ask_each_second(50, nullptr);
        node.ask(250ms, &refusal);
        CHECK(node.as_node() == (restart == 4 ? Intermittence::confirmed : Intermittence::none));
    }
}

TEST_CASE("a service is broken only if most of its nodes fail") {
    Polled sick;
    for (int i = 0; i < 12; ++i) {
        sick.ask(1s, nullptr);
        sick.ask_each_second(9, &error);
    }
    using Nodes = std::vector<const cluster::OutcomeWindow*>;
    CHECK(fails_mostly(Nodes{&sick.window, nullptr}, sick.now) == Intermittence::none);
    CHECK(fails_mostly(Nodes{&sick.window, &sick.window, nullptr}, sick.now) ==
          Intermittence::confirmed);
}

TEST_CASE("seven errors in twelve queries need more queries before they page") {
    Polled broker;
    for (const char result : std::string_view("x.xx.x..xx.x"))
        broker.ask(10s, result == 'x' ? &error : nullptr);
    CHECK(seems_to_fail_mostly(std::array{&std::as_const(broker.window)}, broker.now));
    CHECK(broker.as_service() == Intermittence::none);
}

TEST_CASE("harmless pauses neither begin a fault nor keep it") {
    Polled node;
    for (int minute = 0; minute < 10; ++minute) {
        node.ask_each_second(56, nullptr);
        node.ask(1s, &timeout, 2s);
        node.ask(250ms, nullptr, 750ms);
        CHECK(node.as_node() == Intermittence::none);
        CHECK(!still_fails_often(node.window, {}, node.now));
    }
}

}  // namespace test_failure_rates
