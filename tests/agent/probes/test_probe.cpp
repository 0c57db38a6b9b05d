#include "agent/net/on_loop.hpp"
#include "agent/probes/heard.hpp"
#include "probes/probe.hpp"

namespace test_probe {

using namespace druidwatch;
using namespace druidwatch::probes;
using cluster::Observation;
using cluster::Trigger;

namespace {

constexpr cluster::Check<cluster::Broker, int> readiness{checks::broker_readiness, nullptr};

/// Asks nobody: its answer is what the test put there, once the test lets it go.
class Rehearsal final : public Probe {
  public:
    Rehearsal(ProbeContext context, bool& gone)
        : Probe(std::move(context), Tier::broker, "b1:8082"), gone_(gone) {
        ask_every(readiness, [this](Round& round) { return ask(round); });
    }
    ~Rehearsal() override { gone_ = true; }

    net::Waiter asked;
    net::Waiter answer;
    Result<int> next{7};

  private:
    net::Task<void> ask(Round& round) {
        Observation<int> seen{.asked = loop().now()};
        asked.wake();
        co_await answer.wait();
        seen.answered = loop().now();
        seen.answer = next;
        report(readiness, round, std::move(seen));
    }

    bool& gone_;
};

struct Stage {
    std::shared_ptr<Rehearsal> start() {
        auto probe = make_probe<Rehearsal>(heard_by({.loop = loop,
                                                     .meter =
                                                         [this](const ProbeReport& report) {
                                                             CHECK(report.tier == Tier::broker);
                                                             CHECK(report.check == "readiness");
                                                             CHECK(report.target == "b1:8082");
                                                             measured.push_back(report.failure);
                                                         }},
                                                    {heard.sink(readiness)}),
                                           gone);
        probe->start();
        return probe;
    }

    net::Loop loop;
    Heard<int> heard;
    std::vector<std::optional<Reason>> measured;
    bool gone = false;
};

/// The loop can't run what is due meanwhile.
void hold_up(net::Loop& loop) {
    const net::Timer due(loop.wheel(), loop.in(10ms), [] {});
    const auto since = loop.now().mono;
    while (loop.now().mono < since + 400ms) continue;
}

}  // namespace

TEST_CASE("the sink and the meter get each answer") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        probe->answer.wake();
        CHECK((co_await stage.heard.next()).answer == 7);
    });
    CHECK(stage.measured == std::vector<std::optional<Reason>>{std::nullopt});
}

TEST_CASE("a failure gets the check and the target if it does not have them") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        probe->next = std::unexpected(Failure{Reason::protocol, {}, {}, "nonsense"});
        probe->answer.wake();
        const auto seen = co_await stage.heard.next();
        REQUIRE(!seen.answer);
        CHECK(seen.answer.error() == Failure{Reason::protocol, "readiness", "b1:8082", "nonsense"});
    });
    CHECK(stage.measured == std::vector<std::optional<Reason>>{Reason::protocol});
}

TEST_CASE(
    "if the agent could not listen, a time-out is a missed round, and the check is repeated") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await probe->asked.wait();
        hold_up(stage.loop);
        probe->next = std::unexpected(Failure{Reason::timed_out, {}, {}, "timed out after 2 s"});
        probe->answer.wake();
        co_await probe->asked.wait();
        CHECK(probe->missed_rounds() == 1);
        CHECK(stage.heard.empty());
        CHECK(stage.measured.empty());
    });
}

namespace {

/// Two checks at the same time; the answer to the first is missed.
class TwoChecks final : public Probe {
  public:
    explicit TwoChecks(ProbeContext context) : Probe(std::move(context), Tier::broker, "b1:8082") {
        ask_every(on_demand, 0ms, [this](Round& round) { return ask(0, round); });
        ask_every(on_demand, 0ms, [this](Round& round) { return ask(1, round); });
    }

    std::array<int, 2> asked{};
    net::Waiter again;

  private:
    net::Task<void> ask(std::size_t check, Round& round) {
        if (++asked[check] > 1) again.wake();
        co_await loop().wheel().sleep_until(loop().in(check == 0 ? 10ms : 50ms));
        round.missed = check == 0 && asked[check] == 1;
    }
};

}  // namespace

TEST_CASE("after a missed round, only its own check is repeated") {
    net::Loop loop;
    const auto probe = make_probe<TwoChecks>(ProbeContext{.loop = loop});
    net::run(loop, [&]() -> net::Task<void> {
        probe->start();
        co_await probe->again.wait();
        co_await loop.wheel().sleep_until(loop.in(100ms));
    });
    CHECK(probe->asked == std::array{2, 1});
}

TEST_CASE("an answer that came late counts") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await probe->asked.wait();
        hold_up(stage.loop);
        probe->answer.wake();
        CHECK((co_await stage.heard.next()).answer == 7);
    });
}

TEST_CASE(
    "a probe that is released while its answer arrives does not report it, and is destroyed") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start();
        co_await probe->asked.wait();
        probe->answer.wake();  // its coroutine will run once more, after the next line
        probe.reset();
        CHECK(!stage.gone);
        while (!stage.gone) co_await stage.loop.wheel().sleep_until(stage.loop.in(5ms));
    });
    CHECK(stage.heard.empty());
    CHECK(stage.measured.empty());
}

namespace {

/// Its check needs what its start makes.
class Prepared final : public Probe {
  public:
    explicit Prepared(ProbeContext context) : Probe(std::move(context), Tier::broker, "b1:8082") {
        ask_every(readiness, [this](Round&) { return ask(); }).ask_now(Trigger::watch);
    }

    std::optional<bool> asked_when_ready;

  private:
    void on_start() override { ready_ = true; }
    net::Task<void> ask() {
        asked_when_ready = ready_;
        co_return;
    }

    bool ready_ = false;
};

}  // namespace

TEST_CASE("a check that is due at once is asked after `start` has returned") {
    net::Loop loop;
    auto probe = make_probe<Prepared>(ProbeContext{.loop = loop});
    net::run(loop, [&]() -> net::Task<void> {
        probe->start();
        co_await loop.wheel().sleep_until(loop.in(20ms));
        CHECK(probe->asked_when_ready == true);
        probe.reset();
    });
}

namespace {

class Growing final : public Probe {
  public:
    explicit Growing(ProbeContext context) : Probe(std::move(context), Tier::broker, "b1:8082") {}

    void add_check() {
        ask_every({.interval = 1h, .fast = 5ms}, 0ms, [this](Round&) { return ask(); });
    }

    net::Waiter asked;

  private:
    net::Task<void> ask() {
        asked.wake();
        co_return;
    }
};

}  // namespace

TEST_CASE("a check that is added to a suspicious probe is asked in its short interval") {
    net::Loop loop;
    const auto probe = make_probe<Growing>(ProbeContext{.loop = loop});
    int rounds = 0;
    net::run(loop, [&]() -> net::Task<void> {
        probe->start();
        probe->set_fast(true);
        probe->add_check();
        for (; rounds < 3; ++rounds) co_await probe->asked.wait();
    });
    CHECK(rounds == 3);
}

}  // namespace test_probe
