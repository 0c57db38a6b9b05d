#include "alerting/judge.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_old_answers {

using namespace druidwatch;
using cluster::Role;

namespace {

/// The leading Coordinator fails its work at these times, and is not asked for it at others.
/// Returns when LeaderNotInitialized fires.
std::optional<seconds> fires_at(milliseconds hold, const std::set<seconds>& failures) {
    test::Scene scene;
    scene.all_is_well().view().failover_budget = hold;
    alerting::Lifecycle lifecycle;
    for (auto at = 1s; at <= 60s; ++at) {
        scene.at(at).leads_both("m1");
        if (failures.contains(at)) scene.fails_work("m1", Role::coordinator, Reason::unavailable);
        lifecycle.step(
            alerting::make_alert_inputs("c", alerting::judge(scene.view(), scene.now()), {}),
            scene.instant());
        CHECK(lifecycle.next_deadline().value_or(Monotonic::max()) > scene.now());
        for (const auto& alert : lifecycle.alerts()) {
            if (alert.key.name == "LeaderNotInitialized" &&
                alert.state == alerting::AlertState::firing)
                return at;
        }
    }
    return {};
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

}  // namespace test_old_answers
