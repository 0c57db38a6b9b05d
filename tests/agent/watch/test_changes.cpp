#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/changes.hpp"

namespace test_changes {

using namespace druidwatch;
using namespace druidwatch::watch;
using alerting::Alert;
using alerting::AlertState;

TEST_CASE("a verdict is logged when its state changes, and only then") {
    test::Scene scene;
    scene.all_is_well();
    const invariants::Evaluation before = invariants::evaluate(scene.facts());
    CHECK(changes_of_verdicts(before, before).empty());
    scene.at(1s).fails_broker("b1", Reason::refused);
    const invariants::Evaluation now = invariants::evaluate(scene.facts());
    const auto changes = changes_of_verdicts(before, now);
    const auto down = std::ranges::find(changes, "broker NodeDown b1:8082", &Change::what);
    REQUIRE(down != changes.end());
    CHECK(down->message == "holds → violated");
    CHECK(down->text.contains("b1:8082"));
}

TEST_CASE("the beginning and the end of a hold are logged") {
    const auto in_state = [](AlertState state) {
        return std::vector<Alert>{
            {.key = {"lab", Tier::broker, "NodeDown", "b1:8082"}, .state = state}};
    };
    const auto message = [](const std::vector<Alert>& before, const std::vector<Alert>& now) {
        const auto changes = changes_of_alerts(before, now);
        return changes.size() == 1 ? changes[0].message : std::string();
    };
    const auto pending = in_state(AlertState::pending);
    const auto firing = in_state(AlertState::firing);
    const auto resolved = in_state(AlertState::resolved);
    CHECK(message({}, pending) == "a hold begins");
    CHECK(message(pending, pending).empty());
    CHECK(message(pending, firing) == "the hold has ended: the alert fires");
    CHECK(message(pending, {}) == "the fault ended before the hold");
    CHECK(message(firing, resolved) == "the alert resolves");
    CHECK(message(resolved, {}).empty());
}

}  // namespace test_changes
