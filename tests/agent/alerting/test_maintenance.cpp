#include "alerting/delivery/outbox.hpp"
#include "alerting/lifecycle.hpp"
#include "alerting/maintenance.hpp"
#include "support/catch.hpp"

namespace test_maintenance {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::State;

namespace {

const Alert broker_down{.key = {"production", Tier::broker, "NodeDown", "b1:8082"}};
const std::vector<config::Maintenance> of_brokers{
    {{{"druid_cluster", "production"}, {"tier", "broker"}}, WallTime{} + 1h, WallTime{} + 2h}};

bool is_covered(const std::map<std::string, std::string>& match, const Alert& alert) {
    return in_maintenance({{match, WallTime{}, WallTime{} + 2h}}, alert, WallTime{} + 1h);
}

}  // namespace

TEST_CASE("a window is open from its beginning until before its end") {
    CHECK(open_windows(of_brokers, WallTime{} + 1h - 1ms).empty());
    CHECK(open_windows(of_brokers, WallTime{} + 1h) == of_brokers);
    CHECK(open_windows(of_brokers, WallTime{} + 2h - 1ms) == of_brokers);
    CHECK(open_windows(of_brokers, WallTime{} + 2h).empty());
}

TEST_CASE("a window covers the alerts that have all of its labels") {
    const auto& match = of_brokers.front().match;
    CHECK(is_covered(match, broker_down));
    CHECK(!is_covered(match, {.key = {"production", Tier::master, "NodeDown", "m1:8081"}}));
    CHECK(!is_covered(match, {.key = {"staging", Tier::broker, "NodeDown", "b1:8082"}}));
    CHECK(!is_covered({{"node", ""}}, {.key = {"production", Tier::broker, "Gone", ""}}));
}

TEST_CASE("a window without labels covers every alert except the Watchdog") {
    CHECK(is_covered({}, broker_down));
    CHECK(!is_covered({}, {.key = {"", Tier::agent, "Watchdog", "watch1:19105"},
                           .severity = invariants::Severity::none}));
}

TEST_CASE("after a window, faults that last are sent, and faults that are over are not") {
    const auto is_muted = [](const Lifecycle& liveness, WallTime at) {
        return in_maintenance(of_brokers, liveness.alerts().at(0), at);
    };
    const Instant start{};
    AlertInput input{.key = broker_down.key, .keep_firing = 15min, .state = State::violated};
    Lifecycle liveness;

    SECTION("a fault") {
        liveness.step(std::array{input}, start + 110min);
        CHECK(is_muted(liveness, WallTime{} + 110min));
        liveness.step(std::array{input}, start + 2h);
        CHECK(!is_muted(liveness, WallTime{} + 2h));
    }
    SECTION("an alert that is kept after its fault") {
        liveness.step(std::array{input}, start + 110min);
        input.state = State::holds;
        liveness.step(std::array{input}, start + 111min);
        liveness.step(std::array{input}, start + 2h);
        CHECK(liveness.alerts().at(0).state == AlertState::firing);
        CHECK(is_muted(liveness, WallTime{} + 2h));
    }
    SECTION("an event, and the next one after the window") {
        input.looks_back = 15min;
        input.since = start + 110min;
        liveness.step(std::array{input}, start + 110min);
        liveness.step(std::array{input}, start + 2h);
        CHECK(is_muted(liveness, WallTime{} + 2h));
        input.since = start + 121min;
        liveness.step(std::array{input}, start + 121min);
        CHECK(!is_muted(liveness, WallTime{} + 121min));
    }
}

TEST_CASE("an alert that fires in a window is sent after the window") {
    Outbox outbox;
    auto alert = broker_down;
    alert.state = AlertState::firing;
    alert.in_maintenance = true;
    outbox.update("production", std::array{alert}, {}, Instant{});
    CHECK(!outbox.next(Instant{}));
    alert.in_maintenance = false;
    outbox.update("production", std::array{alert}, {}, Instant{} + 1h);
    alert.firing_since = WallTime{} + 1h;
    CHECK(outbox.next(Instant{} + 1h) == std::vector{alert});
}

TEST_CASE("Alertmanager gets the end of an alert when a window begins for it") {
    Outbox outbox;
    auto alert = broker_down;
    alert.state = AlertState::firing;
    outbox.update("production", std::array{alert}, {}, Instant{});
    REQUIRE(outbox.next(Instant{}));
    outbox.report(Delivery::accepted, Instant{});
    alert.in_maintenance = true;
    outbox.update("production", std::array{alert}, {}, Instant{} + 10s);
    const auto sent = outbox.next(Instant{} + 10s);
    REQUIRE(sent);
    CHECK(sent->at(0).state == AlertState::resolved);
}

}  // namespace test_maintenance
