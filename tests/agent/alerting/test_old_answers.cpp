#include "alerting/alert_inputs.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_old_answers {

using namespace druidwatch;
using cluster::Role;

namespace {

/// When the alert fires if `answer` is called each second.
std::optional<seconds> fires_at(std::string_view name, const auto& answer) {
    test::Scene scene;
    scene.all_is_well();
    alerting::Lifecycle lifecycle;
    for (auto at = 1s; at <= 60s; ++at) {
        answer(scene.at(at).leads_both("m1"), at);
        lifecycle.step(alerting::make_alert_inputs("c", invariants::evaluate(scene.facts()), {}),
                       scene.instant());
        CHECK(lifecycle.next_deadline().value_or(Monotonic::max()) > scene.now());
        for (const auto& alert : lifecycle.alerts()) {
            if (alert.key.name == name && alert.state == alerting::AlertState::firing) return at;
        }
    }
    return {};
}

/// The leading Coordinator fails its work at these times, and is not asked for it at others.
std::optional<seconds> fires_at(milliseconds hold, const std::set<seconds>& failures) {
    return fires_at("LeaderNotInitialized", [&](test::Scene& scene, seconds at) {
        scene.view().failover_budget = hold;
        if (failures.contains(at)) scene.fails_work("m1", Role::coordinator, Reason::unavailable);
    });
}

}  // namespace

TEST_CASE("a hold does not end on an old answer") {
    CHECK(!fires_at(20s, {1s}));
    CHECK(!fires_at(20s, {1s, 3s, 5s}));
    CHECK(!fires_at(2s, {1s}));
}

TEST_CASE("a fault that goes on fires at the end of its hold, or with the next answer") {
    CHECK(fires_at(20s, {1s, 9s, 19s}) == 21s);
    CHECK(fires_at(20s, {1s, 25s}) == 25s);
    CHECK(fires_at(0s, {1s}) == 1s);
}

TEST_CASE("a request that hangs confirms a failure of the same role") {
    const auto hanging = GENERATE(Role::coordinator, Role::overlord);
    const auto fired = fires_at("LeaderNotInitialized", [&](test::Scene& scene, seconds at) {
        scene.view().failover_budget = 35s;
        if (at == 1s) scene.fails_work("m1", Role::overlord, Reason::unavailable);
        if (at > 3s)
            scene.master("m1").role(hanging)->leader.record(
                scene.failure<cluster::NamedLeader>("m1", Reason::timed_out));
    });
    CHECK(fired == (hanging == Role::overlord ? std::optional(36s) : std::nullopt));
}

TEST_CASE("one failed query does not end the hold of QueryFails") {
    const bool goes_on = GENERATE(false, true);
    const auto fired = fires_at("QueryFails", [&](test::Scene& scene, seconds at) {
        scene.broker("b1").ready.record(scene.answer(true));
        if (at == 1s || goes_on) scene.fails_query("b1", Reason::unavailable);
    });
    CHECK(fired == (goes_on ? std::optional(16s) : std::nullopt));
}

}  // namespace test_old_answers
