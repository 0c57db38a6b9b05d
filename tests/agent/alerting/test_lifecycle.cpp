#include "alerting/lifecycle.hpp"
#include "support/catch.hpp"

namespace test_lifecycle {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::State;

namespace {

/// One invariant with a hold of 10 s, told step by step what is true.
class Watched {
  public:
    bool is(State state, milliseconds at) {
        input.state = state;
        now_ = Instant{} + at + 1h;
        return lifecycle.step(std::array{input}, now_);
    }
    std::optional<AlertState> alert() const {
        const auto alerts = lifecycle.alerts();
        return alerts.empty() ? std::nullopt : std::optional(alerts.front().state);
    }
    std::optional<milliseconds> next() const {
        const auto at = lifecycle.next_deadline();
        if (!at) return {};
        return std::chrono::duration_cast<milliseconds>(*at - now_.mono);
    }
    Instant now() const { return now_; }
    /// What another agent proves from now on.
    void peer_proves(State state) { input.peers = {state, "watch2:19105"}; }

    AlertInput input{.key = {"production", Tier::master, "NodeDown", "m1:8081"}, .hold = 10s};
    Lifecycle lifecycle;

  private:
    Instant now_;
};

}  // namespace

TEST_CASE("an alert fires when its hold is over, and the lifecycle knows when that will be") {
    Watched watched;
    CHECK(!watched.is(State::violated, 0s));
    CHECK(watched.alert() == AlertState::pending);
    CHECK(watched.next() == 10s);
    CHECK(!watched.is(State::violated, 9999ms));
    CHECK(watched.is(State::violated, 10s));
    CHECK(watched.alert() == AlertState::firing);
}

TEST_CASE("a violation with another kind of proof does not confirm the time of an old answer") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.input.last_proof = watched.now().mono;
    CHECK(!watched.is(State::violated, 12s));  // that answer proves only 4 s
    watched.input.last_proof.reset();
    CHECK(!watched.is(State::violated, 13s));
    CHECK(watched.is(State::violated, 18s));
}

TEST_CASE("an alert that is only kept open blames nobody, and a new fault has a new beginning") {
    Watched watched;
    watched.input.keep_firing = 5min;
    watched.input.text = "m1 is the false leader.";
    watched.input.nodes = {"m1"};
    const auto alert = [&] { return watched.lifecycle.alerts().front(); };
    watched.is(State::violated, 0s);
    watched.is(State::violated, 10s);
    watched.is(State::unknown, 11s);
    CHECK(is_present(alert()));
    watched.is(State::holds, 12s);
    CHECK(alert().description ==
          "The fault is over since 1970-01-01 01:00:12 UTC. The alert closes at 1970-01-01 "
          "01:05:10 UTC, unless the fault returns.");
    CHECK(alert().nodes.empty());
    SECTION("a peer still proves it") {
        watched.peer_proves(State::violated);
        watched.is(State::holds, 13s);
    }
    SECTION("it returns") {
        watched.is(State::violated, 1min);
        CHECK(alert().violated_since == watched.now().wall);
    }
    CHECK(is_present(alert()));
    CHECK(alert().nodes == watched.input.nodes);
}

TEST_CASE("the alert of a second failover has the time and the cause of that failover") {
    Watched watched;
    watched.input.is_event = true;
    watched.input.looks_back = 15min;
    const Alert first{.key = watched.input.key,
                      .state = AlertState::firing,
                      .happened_at = WallTime(),
                      .probable_cause = "zookeeper QuorumLost"};
    watched.lifecycle.restore(std::array{RememberedAlert{.alert = first}}, Instant{} + 1h);
    for (const auto at : {1min, 10min}) {
        watched.input.since = Instant{} + 1h + at;
        watched.is(State::violated, at);
        CHECK(watched.lifecycle.alerts().front().violated_since == watched.now().wall);
        CHECK(watched.lifecycle.alerts().front().probable_cause.empty());
    }
}

TEST_CASE("a violation that is shorter than its hold fires no alert") {
    Watched watched;
    watched.is(State::violated, 0s);
    CHECK(!watched.is(State::holds, 5s));
    CHECK(!watched.alert());
    watched.is(State::violated, 6s);
    CHECK(!watched.is(State::violated, 15s));
    CHECK(watched.is(State::violated, 16s));
}

TEST_CASE("the start of an alert is when it fired, not when its violation began") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.is(State::violated, 10s);
    const auto alert = watched.lifecycle.alerts().front();
    CHECK(alert.violated_since == WallTime{} + 1h);
    CHECK(alert.firing_since == WallTime{} + 1h + 10s);
}

TEST_CASE("an alert ends only when no other agent proves it any more") {
    Watched watched;
    watched.input.text = "Master m1:8081 is down.";
    watched.is(State::violated, 0s);
    watched.is(State::violated, 10s);
    watched.peer_proves(State::violated);
    CHECK(!watched.is(State::holds, 20s));
    CHECK(watched.alert() == AlertState::firing);
    CHECK(watched.lifecycle.alerts().front().description ==
          "Master m1:8081 is down. This agent sees that it has ended, but watch2:19105 still "
          "proves it.");
    CHECK(watched.lifecycle.remember(watched.now()).front().alert.description ==
          "Master m1:8081 is down.");
    SECTION("it proves the end, too") {
        watched.peer_proves(State::holds);
        CHECK(watched.is(State::holds, 21s));
    }
    SECTION("the target is gone") { CHECK(watched.lifecycle.step({}, watched.now() + 1s)); }
    CHECK(watched.alert() == AlertState::resolved);
    CHECK(watched.lifecycle.alerts().front().description == "Master m1:8081 is down.");
}

TEST_CASE("an alert that can't be judged here ends when another agent proves its end") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.is(State::violated, 10s);
    watched.peer_proves(State::holds);
    CHECK(!watched.is(State::unknown, 11s));
    CHECK(!watched.is(State::unknown, 10s + Lifecycle::peer_may_be_late - 1ms));
    CHECK(watched.is(State::unknown, 10s + Lifecycle::peer_may_be_late));
    CHECK(watched.alert() == AlertState::resolved);
}

TEST_CASE(
    "another agent's proof does not begin an alert here, and does not end one that is proved "
    "here") {
    Watched watched;
    watched.peer_proves(State::violated);
    CHECK(!watched.is(State::holds, 0s));
    CHECK(!watched.is(State::unknown, 20s));
    CHECK(!watched.alert());
    watched.peer_proves(State::holds);
    watched.is(State::violated, 30s);
    CHECK(watched.is(State::violated, 40s));
    CHECK(!watched.is(State::violated, 90s));
    CHECK(watched.alert() == AlertState::firing);
}

TEST_CASE("time without evidence pauses a hold, but does not reset it") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.is(State::unknown, 6s);
    CHECK(!watched.next());
    CHECK(!watched.alert());
    watched.is(State::violated, 100s);
    CHECK(watched.alert() == AlertState::pending);
    CHECK(watched.next() == 4s);
    CHECK(watched.is(State::violated, 104s));
}

TEST_CASE("time in which the agent got no CPU time does not count toward a hold") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.is(State::violated, 4s);
    watched.lifecycle.leave_out(60s);
    CHECK(!watched.is(State::violated, 65s));
    CHECK(!watched.is(State::violated, 69s));
    CHECK(watched.is(State::violated, 70s));
}

TEST_CASE("a firing alert stays while its evidence is missing") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.is(State::violated, 10s);
    CHECK(!watched.is(State::unknown, 20s));
    CHECK(watched.alert() == AlertState::firing);
    CHECK(!watched.lifecycle.alerts().front().is_violated());
    CHECK(watched.is(State::holds, 30s));
    CHECK(watched.alert() == AlertState::resolved);
}

TEST_CASE("an alert without evidence gets a new severity, too") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.is(State::violated, 10s);
    watched.input.severity = invariants::Severity::none;
    watched.is(State::unknown, 20s);
    CHECK(watched.alert() == AlertState::firing);
    CHECK(watched.lifecycle.alerts().front().severity == invariants::Severity::none);
}

TEST_CASE("the hold counts from when the evidence says that it began") {
    Watched watched;
    watched.is(State::holds, 0s);
    watched.input.since = Instant{} + 1h + 2s;
    watched.is(State::violated, 5s);
    CHECK(watched.next() == 7s);
    CHECK(watched.lifecycle.alerts().front().violated_since == WallTime{} + 1h + 2s);
}

TEST_CASE("time in which the verdict was unknown does not count toward the hold") {
    Watched watched;
    watched.is(State::unknown, 5s);
    watched.input.since = Instant{} + 1h;
    watched.is(State::violated, 8s);
    CHECK(watched.next() == 7s);
}

TEST_CASE("without a hold an alert fires at once") {
    Watched watched;
    watched.input.hold = 0s;
    CHECK(watched.is(State::violated, 0s));
}

TEST_CASE("an alert fires on for its `keep_firing` after the violation has ended") {
    Watched watched;
    watched.input.hold = 1s;
    watched.input.keep_firing = 5min;
    watched.is(State::violated, 0s);
    watched.is(State::violated, 1s);
    CHECK(!watched.is(State::holds, 2s));
    CHECK(watched.alert() == AlertState::firing);
    CHECK(watched.next() == 5min - 1s);
    CHECK(watched.is(State::holds, 301s));
    CHECK(watched.alert() == AlertState::resolved);
}

TEST_CASE("a resolved alert is forgotten after 15 minutes") {
    Watched watched;
    watched.is(State::violated, 0s);
    watched.is(State::violated, 10s);
    watched.is(State::holds, 20s);
    CHECK(watched.next() == 15min);
    watched.is(State::holds, 20s + 15min);
    CHECK(!watched.alert());
}

TEST_CASE("an alert that fires again is a new one with a new start") {
    Watched watched;
    watched.input.hold = 0s;
    watched.is(State::violated, 0s);
    watched.is(State::holds, 10s);
    CHECK(watched.is(State::violated, 20s));
    CHECK(watched.lifecycle.alerts().front().violated_since == watched.now().wall);
}

TEST_CASE("an alert whose target is gone resolves") {
    Watched watched;
    watched.input.hold = 0s;
    watched.is(State::violated, 0s);
    CHECK(watched.lifecycle.step({}, watched.now() + 1s));
    CHECK(watched.alert() == AlertState::resolved);
}

TEST_CASE("a cause that fired stays the cause after it has ended") {
    Lifecycle lifecycle;
    AlertInput lost{.key = {"production", Tier::zookeeper, "QuorumLost", ""}, .hold = 3s};
    AlertInput down{.key = {"production", Tier::zookeeper, "MemberDown", "zk1:2181"}, .hold = 10s};
    const auto step = [&](State quorum_lost, milliseconds at) {
        lost.state = quorum_lost;
        down.state = State::violated;
        down.cause = quorum_lost == State::violated ? "zookeeper QuorumLost" : "";
        lifecycle.step(std::array{lost, down}, Instant{} + at + 1h);
    };
    const auto cause = [&] {
        const auto alerts = lifecycle.alerts();
        return std::ranges::find(alerts, down.key, &Alert::key)->probable_cause;
    };
    step(State::violated, 0s);
    CHECK(cause() == "zookeeper QuorumLost");
    const auto lasted = GENERATE(1s, 4s);
    if (lasted == 4s) step(State::violated, 4s);
    step(State::holds, 5s);
    step(State::holds, 15s);
    CHECK(cause() == (lasted == 4s ? "zookeeper QuorumLost" : ""));
}

TEST_CASE("an alert about the past names the cause that fired at that time") {
    constexpr invariants::InvariantId lost{Tier::zookeeper, "QuorumLost"};
    const auto moment = [](milliseconds at) { return Instant{} + at + 1h; };
    const auto quorum = [&](State state) {
        return AlertInput{.key = {"production", Tier::zookeeper, "QuorumLost", ""}, .state = state};
    };
    const auto slow_since = [&](milliseconds at) {
        return AlertInput{.key = {"production", Tier::coordinator, "FailoverSlow", ""},
                          .state = State::violated,
                          .possible_causes = {&lost, 1},
                          .since = moment(at)};
    };
    const auto cause = [&](milliseconds began) {
        Lifecycle lifecycle;
        lifecycle.step(std::array{quorum(State::violated)}, moment(0s));
        lifecycle.step(std::array{quorum(State::holds)}, moment(60s));
        lifecycle.step(std::array{quorum(State::holds), slow_since(began)}, moment(63s));
        for (const auto& alert : lifecycle.alerts()) {
            if (alert.key.name == "FailoverSlow") return alert.probable_cause;
        }
        return std::string("no alert");
    };
    CHECK(cause(1s) == "zookeeper QuorumLost");
    CHECK(cause(61s).empty());
}

TEST_CASE("a fault that begins later is no cause") {
    Watched watched;
    std::string expected;
    SECTION("of an event") {
        watched.input.looks_back = 15min;
        watched.input.since = Instant{} + 1h;
    }
    SECTION("of a fault that has lasted without it") {
        watched.input.absent_causes = {{Tier::metadata, "NoPrimary"}};
    }
    SECTION("but it may be only proved later") { expected = "metadata NoPrimary"; }
    watched.is(State::violated, 0s);
    watched.is(State::violated, 30s);
    watched.input.absent_causes.clear();
    watched.input.cause = "metadata NoPrimary";
    watched.is(State::violated, 1min);
    CHECK(watched.lifecycle.alerts().front().probable_cause == expected);
}

TEST_CASE("a warning that outlasts its cause by a minute no longer names that cause") {
    Lifecycle lifecycle;
    std::array<AlertInput, 2> inputs{
        {{.key = {"eu", Tier::metadata, "NoPrimary", ""}, .state = State::violated},
         {.key = {"eu", Tier::metadata, "NoFailoverCandidate", ""},
          .state = State::violated,
          .cause = "metadata NoPrimary"}}};
    const auto cause_at = [&](milliseconds at) {
        lifecycle.step(inputs, Instant{} + 1h + at);
        const auto alerts = lifecycle.alerts();
        return std::ranges::find(alerts, inputs[1].key, &Alert::key)->probable_cause;
    };
    CHECK(cause_at(0s) == "metadata NoPrimary");
    inputs[0].state = State::unknown;
    inputs[1].cause = "";
    CHECK(cause_at(5min) == "metadata NoPrimary");  // its end is not proved
    inputs[0].state = State::holds;
    inputs[1].state = GENERATE(State::violated, State::unknown);
    CHECK(cause_at(5min + 59s) == "metadata NoPrimary");
    CHECK(cause_at(6min).empty());
}

}  // namespace test_lifecycle
