#include "alerting/lifecycle.hpp"
#include "support/catch.hpp"

namespace test_lifecycle_memory {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::State;

namespace {

/// One invariant with a hold of 10 s, watched by an agent that can be killed.
class Agent {
  public:
    explicit Agent(AlertInput input) : judgement_(std::move(input)) {}

    bool sees(State state, milliseconds at) {
        judgement_.state = state;
        return life_.step(std::array{judgement_}, Instant{} + at);
    }
    bool sees_no_target(milliseconds at) { return life_.step({}, Instant{} + at); }
    /// Only what was remembered is left, and the monotonic clock begins anew.
    void restarts(milliseconds at) {
        const auto remembered = life_.remember(Instant{} + at);
        life_ = Lifecycle{};
        life_.restore(remembered, Instant{} + at);
    }
    std::optional<AlertState> alert() const {
        const auto alerts = life_.alerts();
        return alerts.empty() ? std::nullopt : std::optional(alerts.front().state);
    }
    Alert only() const { return life_.alerts().at(0); }
    Monotonic next_deadline() const { return life_.next_deadline().value_or(Monotonic::max()); }

  private:
    AlertInput judgement_;
    Lifecycle life_;
};

AlertInput node_down() {
    return {.key = {"production", Tier::master, "NodeDown", "m1:8081"}, .hold = 10s};
}

constexpr auto settled = Lifecycle::settling;

}  // namespace

TEST_CASE("an alert fires on after a restart, with the same start") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    CHECK(agent.sees(State::violated, 10s));
    agent.restarts(20s);
    CHECK(agent.alert() == AlertState::firing);
    CHECK(!agent.sees(State::unknown, 21s));
    CHECK(!agent.sees(State::violated, 22s));
    CHECK(agent.alert() == AlertState::firing);
    CHECK(agent.only().violated_since == WallTime{});
}

TEST_CASE("a hold continues after a restart; the time in between does not count") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    agent.sees(State::violated, 6s);
    agent.restarts(100s);
    CHECK(!agent.sees(State::violated, 101s));
    CHECK(!agent.sees(State::violated, 104s));
    CHECK(agent.sees(State::violated, 105s));
    CHECK(agent.only().violated_since == WallTime{});
}

TEST_CASE("`holds` resolves no alert in the first minute after a restart") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    agent.sees(State::violated, 10s);
    agent.restarts(20s);
    CHECK(!agent.sees(State::holds, 21s));
    CHECK(agent.alert() == AlertState::firing);
    CHECK(agent.sees(State::holds, 20s + settled));
    CHECK(agent.alert() == AlertState::resolved);
}

TEST_CASE("an alert that was violated again after a restart resolves as usual") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    agent.sees(State::violated, 10s);
    agent.restarts(20s);
    agent.sees(State::violated, 21s);
    CHECK(agent.sees(State::holds, 22s));
    CHECK(agent.alert() == AlertState::resolved);
}

TEST_CASE("after a restart, an alert stays until its target is discovered again") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    agent.sees(State::violated, 10s);
    agent.restarts(20s);
    CHECK(!agent.sees_no_target(21s));
    CHECK(agent.alert() == AlertState::firing);
    // Until then there is nothing to judge.
    CHECK(agent.next_deadline() == Monotonic{} + 20s + Lifecycle::unseen_stays);
    CHECK(agent.sees_no_target(20s + Lifecycle::unseen_stays));
    CHECK(agent.alert() == AlertState::resolved);
    CHECK(agent.next_deadline() > Monotonic{} + 20s + Lifecycle::unseen_stays);
}

TEST_CASE("after a restart, an alert about the ensemble or a query waits for no discovery") {
    Agent agent({.key = GENERATE(AlertKey{"production", Tier::zookeeper, "MemberDown", "ensemble"},
                                 AlertKey{"production", Tier::broker, "NamedQueryFails", "gone"})});
    agent.sees(State::violated, 0s);
    agent.restarts(20s);
    CHECK(!agent.sees_no_target(21s));
    CHECK(agent.sees_no_target(20s + settled));
    CHECK(agent.alert() == AlertState::resolved);
}

TEST_CASE("after a restart, an alert about an event stays for as long as its row looks back") {
    auto failover = node_down();
    failover.hold = 0s;
    failover.looks_back = 15min;
    Agent agent(failover);
    CHECK(agent.sees(State::violated, 0s));
    agent.restarts(5min);
    CHECK(!agent.sees(State::holds, 7min));
    CHECK(agent.alert() == AlertState::firing);
    agent.restarts(10min);
    CHECK(!agent.sees(State::holds, 14min));
    CHECK(agent.sees(State::holds, 15min));
}

TEST_CASE("DutiesStale stays after a restart until the agent can see stale duties again") {
    const auto* row = invariants::find({Tier::coordinator, "DutiesStale"});
    REQUIRE(row);
    Agent agent({.key = {"production", Tier::coordinator, "DutiesStale", "m1:8081"},
                 .hold = row->hold,
                 .looks_back = row->looks_back});
    CHECK(agent.sees(State::violated, 0s));
    agent.restarts(10s);
    CHECK(!agent.sees(State::holds, 10min));
    CHECK(agent.alert() == AlertState::firing);
    CHECK(agent.only().basis != Basis::remembered);
    CHECK(agent.sees(State::holds, 15min));
}

TEST_CASE("an alert that resolved before a restart is still sent as resolved for a while") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    agent.sees(State::violated, 10s);
    agent.sees(State::holds, 20s);
    agent.restarts(30s);
    CHECK(agent.alert() == AlertState::resolved);
    CHECK(agent.only().resolved_at == WallTime{} + 20s);
    agent.sees(State::holds, 20s + Lifecycle::resolved_stays);
    CHECK(!agent.alert());
}

TEST_CASE("an alert does not stay for years because the wall clock was wrong") {
    Alert alert{.key = node_down().key, .state = AlertState::firing};
    Lifecycle liveness;
    liveness.restore(
        std::vector{RememberedAlert{.alert = alert, .keep_until = WallTime{} + 24h * 999}},
        Instant{});
    auto input = node_down();
    input.state = State::holds;
    CHECK(liveness.step(std::array{input}, Instant{} + Lifecycle::resolved_stays));
    CHECK(liveness.alerts().at(0).state == AlertState::resolved);
}

TEST_CASE("alerts are written again if their state changes, not for newer evidence") {
    Agent agent(node_down());
    const auto now = Instant{} + 1s;
    Lifecycle liveness;
    auto input = node_down();
    input.state = State::violated;
    liveness.step(std::array{input}, Instant{});
    const auto before = liveness.remember(Instant{});
    input.evidence = {{"m1:8081", "refused", now.wall}};
    liveness.step(std::array{input}, now);
    CHECK(!worth_remembering(liveness.remember(now), before));
    liveness.step(std::array{input}, Instant{} + 10s);
    CHECK(worth_remembering(liveness.remember(Instant{} + 10s), before));
    CHECK(worth_remembering({}, before));
}

TEST_CASE("after a restart, an alert needs a new proof, or a minute in which it can't be judged") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    agent.sees(State::violated, 10s);
    agent.restarts(20s);
    CHECK(agent.only().basis == Basis::remembered);
    agent.sees(State::holds, 21s);
    CHECK(agent.only().basis == Basis::remembered);
    auto proved = agent;
    proved.sees(State::violated, 22s);
    CHECK(proved.only().basis != Basis::remembered);
    agent.sees(State::unknown, 22s);
    CHECK(agent.only().basis == Basis::remembered);
    agent.sees(State::unknown, 20s + settled);
    CHECK(agent.only().basis != Basis::remembered);
}

TEST_CASE("after a long stop, an alert is not sent without new proof") {
    const auto evaluated = [](Lifecycle& liveness, State state, milliseconds at) {
        auto input = node_down();
        input.state = state;
        liveness.step(std::array{input}, Instant{} + at);
        return liveness.alerts().at(0).basis == Basis::remembered;
    };
    Lifecycle liveness;
    liveness.restore(
        std::vector{RememberedAlert{.alert = {.key = node_down().key, .state = AlertState::firing},
                                    .needs_proof = true}},
        Instant{});
    CHECK(evaluated(liveness, State::unknown, 1h));
    CHECK(liveness.remember(Instant{} + 1h).front().needs_proof);
    CHECK(!evaluated(liveness, State::violated, 2h));
    CHECK(!evaluated(liveness, State::unknown, 3h));
    CHECK(!liveness.remember(Instant{} + 3h).front().needs_proof);
}

TEST_CASE("two restarts within a hold do not reset it") {
    Agent agent(node_down());
    agent.sees(State::violated, 0s);
    agent.sees(State::violated, 8s);
    agent.restarts(20s);
    agent.restarts(21s);
    agent.sees(State::violated, 22s);
    CHECK(agent.sees(State::violated, 24s));
}

}  // namespace test_lifecycle_memory
