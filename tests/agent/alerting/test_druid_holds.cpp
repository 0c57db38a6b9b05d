#include <fstream>
#include <regex>

#include "alerting/alert_inputs.hpp"
#include "alerting/lifecycle.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_druid_holds {

// Each hold must outlast what was measured with real servers that work.

using namespace druidwatch;
using namespace druidwatch::test;

TEST_CASE("a thawed leader claims to lead for 0.15 s, which fires no alert") {
    std::ifstream file(DRUIDWATCH_FIXTURES "/druid/cont-window.v33.txt");
    const std::regex line(R"(.*answers 200: \d+, last at (\d+) ms; first 404 at (\d+) ms)");
    int rounds = 0;
    for (std::string text; std::getline(file, text);) {
        std::smatch part;
        if (!std::regex_match(text, part, line)) continue;
        CAPTURE(text);
        ++rounds;
        Scene scene;
        scene.at(0s).all_is_well();
        alerting::Lifecycle lifecycle;
        bool violated = false;
        bool fired = false;
        // Much more often than the agent asks, so that the overlap is surely proved.
        for (auto now = 5ms; now < 2s; now += 20ms) {
            scene.at(now).leads("m1");
            now <= milliseconds{std::stoi(part[1])} ? scene.leads("m2") : scene.denies("m2");
            const auto evaluated = invariants::evaluate(scene.facts());
            lifecycle.step(alerting::make_alert_inputs("production", evaluated, {}),
                           scene.instant());
            for (const auto& alert : lifecycle.alerts()) {
                if (alert.key.name != "MultipleLeaders") continue;
                violated = true;
                fired = fired || alert.state == alerting::AlertState::firing;
            }
        }
        CHECK(violated);
        CHECK_FALSE(fired);
    }
    CHECK(rounds == 6);
}

TEST_CASE("a balancer may need ten seconds to find out that a Broker is frozen") {
    const auto fires = [](milliseconds found_after) {
        Scene scene;
        scene.at(0s).all_is_well();
        alerting::Lifecycle lifecycle;
        bool fired = false;
        bool is_frozen_ones_turn = false;
        for (auto now = 500ms; now < 1min; now += 500ms) {
            is_frozen_ones_turn = !is_frozen_ones_turn;
            scene.at(now);
            if (is_frozen_ones_turn && now <= found_after) {
                scene.fails_balancer(Reason::timed_out);
            } else {
                scene.passes_balancer();
            }
            const auto evaluated = invariants::evaluate(scene.facts());
            lifecycle.step(alerting::make_alert_inputs("production", evaluated, {}),
                           scene.instant());
            fired |= std::ranges::any_of(lifecycle.alerts(), [](const alerting::Alert& alert) {
                return alert.key.name == "RoutesToDead" &&
                       alert.state == alerting::AlertState::firing;
            });
        }
        return fired;
    };
    CHECK(!fires(10s));
    CHECK(fires(20s));
}

}  // namespace test_druid_holds
