#include "agent/net/on_loop.hpp"
#include "agent/probes/heard.hpp"
#include "probes/poller.hpp"

namespace test_poller {

using namespace druidwatch;
using namespace druidwatch::probes;
using cluster::Trigger;

namespace {

/// A poller on a loop, and a question that each round lets the test look at.
struct Stage {
    explicit Stage(config::PollInterval intervals)
        : poller(loop, Cadence(intervals, 0ms, loop.now().mono),
                 [this](Round& round) { return ask(round); }) {}

    net::Task<void> ask(Round& round) {
        rounds.push_back(round.trigger);
        round.missed = std::exchange(next_is_missed, false);
        round.has_failed = fails;
        begun.wake();
        if (held) co_await released.wait();
    }

    net::Task<void> until_rounds(std::size_t count) {
        while (rounds.size() < count) co_await begun.wait();
    }

    net::Loop loop;
    std::vector<Trigger> rounds;
    net::Waiter begun;
    net::Waiter released;
    bool held = false;
    bool fails = false;
    bool next_is_missed = false;
    std::shared_ptr<int> owner = std::make_shared<int>();
    Poller poller;
};

}  // namespace

TEST_CASE("`ask_now` asks once, at once, and the round has its trigger") {
    Stage stage(on_demand);
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(1);
        stage.poller.ask_now(Trigger::connection_closed);
        co_await stage.until_rounds(2);
        stage.poller.ask_now();
        co_await stage.until_rounds(3);
    });
    CHECK(stage.rounds == std::vector{Trigger::poll, Trigger::connection_closed, Trigger::poll});
}

TEST_CASE("a round that was wanted before `stop` does not begin") {
    Stage stage(on_demand);
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.poller.start(stage.owner);
        stage.poller.ask_now();
        stage.poller.stop();
        co_await stage.loop.wheel().sleep_until(stage.loop.in(20ms));
    });
    CHECK(stage.rounds.empty());
}

TEST_CASE("a round keeps the owner alive until `stop` has cancelled it") {
    Stage stage(on_demand);
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.held = true;
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(1);
        CHECK(stage.owner.use_count() == 2);
        stage.poller.stop();
        while (stage.owner.use_count() > 1)
            co_await stage.loop.wheel().sleep_until(stage.loop.in(5ms));
    });
}

TEST_CASE("a trigger counts for one round only") {
    Stage stage({.interval = 20ms, .fast = 20ms});
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(1);
        stage.poller.ask_now(Trigger::watch);
        co_await stage.until_rounds(4);
    });
    CHECK(std::ranges::count(stage.rounds, Trigger::watch) == 1);
}

TEST_CASE("`ask_now` during a question causes one more round after it") {
    Stage stage(on_demand);
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.held = true;
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(1);
        stage.poller.ask_now(Trigger::watch);
        stage.poller.ask_now(Trigger::watch);
        co_await stage.loop.wheel().sleep_until(stage.loop.in(20ms));
        CHECK(stage.rounds.size() == 1);
        stage.held = false;
        stage.released.wake();
        co_await stage.until_rounds(2);
        co_await stage.loop.wheel().sleep_until(stage.loop.in(20ms));
    });
    CHECK(stage.rounds == std::vector{Trigger::poll, Trigger::watch});
}

TEST_CASE("suspicion shortens the wait, but does not cause a round by itself") {
    Stage stage({.interval = 1h, .fast = 10ms});
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(1);
        stage.poller.set_fast(true);
        CHECK(stage.rounds.size() == 1);
        co_await stage.until_rounds(4);
        stage.poller.set_fast(false);
        const auto asked = stage.rounds.size();
        co_await stage.loop.wheel().sleep_until(stage.loop.in(50ms));
        CHECK(stage.rounds.size() <= asked + 1);
    });
}

TEST_CASE("after a round without a result, the next one can come soon") {
    Stage stage({.interval = 1h, .fast = 1h});
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(1);
        stage.poller.ask_again_within(10ms);
        co_await stage.until_rounds(2);
    });
    CHECK(stage.poller.missed_rounds() == 0);
}

TEST_CASE("a missed round is counted and repeated soon") {
    Stage stage({.interval = 1h, .fast = 1h});
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.next_is_missed = true;
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(2);
    });
    CHECK(stage.poller.missed_rounds() == 1);
}

TEST_CASE("rounds that were due during a slow answer are missed, and not repeated") {
    Stage stage({.interval = 10ms, .fast = 10ms});
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.held = true;
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(1);
        co_await stage.loop.wheel().sleep_until(stage.loop.in(100ms));
        CHECK(stage.rounds.size() == 1);
        stage.held = false;
        stage.released.wake();
        co_await stage.until_rounds(2);
    });
    CHECK(stage.poller.missed_rounds() >= 8);
    CHECK(stage.rounds.size() == 2);
}

TEST_CASE("an overloaded agent does not poll fast, but repeats a first failure soon") {
    Stage stage({.interval = 24h * 365, .fast = 10ms});
    stage.fails = true;
    stage.loop.wheel().delays().due(stage.loop.in(-5s));
    stage.loop.wheel().delays().ran(stage.loop.now().mono);
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.poller.set_fast(true);
        stage.poller.start(stage.owner);
        co_await stage.until_rounds(2);
        co_await stage.loop.wheel().sleep_until(stage.loop.in(100ms));
    });
    CHECK(stage.rounds.size() == 2);
}

}  // namespace test_poller
