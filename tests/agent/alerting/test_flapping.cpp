#include "alerting/lifecycle.hpp"
#include "support/catch.hpp"

namespace test_flapping {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::State;

namespace {

constexpr config::FlapDamping third_time{.fires = 3, .within = 10min, .calm = 2min};

struct Flapper {
    Lifecycle liveness{third_time};
    AlertInput input{.key = {"production", Tier::broker, "NodeDown", "b1:8082"}};

    bool is(State state, milliseconds at) {
        input.state = state;
        return liveness.step(std::array{input}, Instant{} + at);
    }
    void comes_and_goes(milliseconds at) {
        REQUIRE(is(State::violated, at));
        REQUIRE(is(State::holds, at + 5s));
    }
};

}  // namespace

TEST_CASE("an alert that fires too often fires on until nothing was wrong for a while") {
    Flapper flapper;
    flapper.comes_and_goes(0s);
    flapper.comes_and_goes(1min);
    CHECK(flapper.is(State::violated, 2min));
    CHECK(!flapper.is(State::holds, 2min + 5s));
    CHECK(!flapper.is(State::violated, 3min));
    CHECK(!flapper.is(State::holds, 4min + 59s));
    CHECK(flapper.is(State::holds, 5min));
    CHECK(flapper.liveness.alerts().at(0).state == AlertState::resolved);
}

TEST_CASE("a fault that comes and goes for an hour does not fire a new alert each time") {
    Flapper flapper;
    int changes = 0;  // an alert fired or resolved
    for (auto at = 0min; at < 60min; at += 1min) {
        changes += flapper.is(State::violated, at);
        // Usually, a node that fails again is first silent for a moment.
        changes += flapper.is(State::holds, at + 20s) + flapper.is(State::unknown, at + 55s);
    }
    CHECK(changes == 5);  // it fired three times, and resolved twice
    CHECK(flapper.liveness.alerts().at(0).state == AlertState::firing);
    CHECK(flapper.is(State::holds, 59min + 2min));
}

TEST_CASE("the description of a flapping alert says so") {
    Flapper flapper;
    flapper.input.text = "b1:8082 is down.";
    flapper.comes_and_goes(0s);
    CHECK(flapper.liveness.alerts().at(0).description == "b1:8082 is down.");
    flapper.comes_and_goes(1min);
    flapper.is(State::violated, 2min);
    CHECK(flapper.liveness.alerts().at(0).description ==
          "b1:8082 is down. This happened 3 times within 10 min, so the alert stays until all was "
          "well for 2 min.");
}

TEST_CASE("faults of long ago do not count as flapping") {
    Flapper flapper;
    flapper.comes_and_goes(0s);
    flapper.comes_and_goes(9min);
    flapper.comes_and_goes(11min);
    CHECK(flapper.is(State::violated, 12min));
    CHECK(!flapper.is(State::holds, 12min + 5s));
}

TEST_CASE("an agent remembers flapping alerts after a restart") {
    Flapper flapper;
    flapper.comes_and_goes(0s);
    flapper.comes_and_goes(1min);
    const auto remembered = flapper.liveness.remember(Instant{} + 90s);
    flapper.liveness = Lifecycle{third_time};
    flapper.liveness.restore(remembered, Instant{} + 100s);
    CHECK(flapper.is(State::violated, 2min));
    CHECK(!flapper.is(State::holds, 3min));
}

TEST_CASE("no alert is damped if `calm` is zero") {
    Flapper flapper{.liveness = Lifecycle{{.fires = 2, .within = 1h, .calm = 0s}}};
    for (int i = 0; i < 5; ++i) flapper.comes_and_goes(i * 1min);
}

TEST_CASE("an alert is kept while all is well and it still fires") {
    Flapper flapper;
    flapper.comes_and_goes(0s);
    flapper.comes_and_goes(1min);
    flapper.is(State::violated, 2min);
    CHECK(flapper.liveness.alerts().at(0).basis != Basis::kept);
    flapper.is(State::holds, 2min + 5s);
    CHECK(flapper.liveness.alerts().at(0).basis == Basis::kept);
    flapper.is(State::holds, 4min + 1s);
    CHECK(flapper.liveness.alerts().at(0).basis != Basis::kept);
}

}  // namespace test_flapping
