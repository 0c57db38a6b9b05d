#include "incidents/objective.hpp"
#include "support/catch.hpp"

namespace test_objective {

using namespace druidwatch;
using namespace druidwatch::incidents;
using history::PartState;

namespace {

/// The rest of 30 days is proved.
StateTimes month_with(std::initializer_list<std::pair<PartState, seconds>> others) {
    StateTimes times;
    times[PartState::proved] = 30 * 24h;
    for (const auto& [state, time] : others) {
        times[state] += time;
        times[PartState::proved] -= time;
    }
    return times;
}

}  // namespace

TEST_CASE("the verdict has the figure, the objective, and the time that is used") {
    CHECK(judge(month_with({{PartState::broken, 12min}}), 99.9).text ==
          "met. 99.972 % against 99.9 %; 12 of 43 minutes used.");
    CHECK(judge(month_with({{PartState::broken, 2592s}}), 99.9).verdict == ObjectiveVerdict::met);
    CHECK(judge(month_with({{PartState::broken, 2593s}}), 99.9).verdict ==
          ObjectiveVerdict::missed);
    CHECK(judge(month_with({{PartState::broken, 3s}}), 99.999).text ==
          "met. 99.999 % against 99.999 %; 3 of 26 seconds used.");
    StateTimes short_time;
    short_time[PartState::proved] = 40s;
    CHECK(judge(short_time, 99.9).text == "met. 100 % against 99.9 %; 0 of 0.04 seconds used.");
    CHECK(judge(month_with({{PartState::broken, 12min}}), {}).text ==
          "99.972 %; broken for 12 min.");
}

TEST_CASE("time that is not known is neither uptime nor downtime") {
    const auto state = GENERATE(PartState::unknown, PartState::unrecorded);
    CHECK(judge(month_with({{state, 7h}}), 99.9).text ==
          "met. 100 % against 99.9 %; 0 of 43 minutes used. Not known for 7 h.");
    CHECK(judge(month_with({{state, 8h}}), 99.9).verdict == ObjectiveVerdict::none);
    CHECK(judge(month_with({{state, 30 * 24h - 5min}}), {}).text ==
          "100 % of the known 5 min. Not known for 29 d 23 h.");
    CHECK(judge(month_with({{state, 29 * 24h}, {PartState::broken, 40min}}), 99.9).verdict ==
          ObjectiveVerdict::none);
    CHECK(judge(month_with({{state, 29 * 24h}, {PartState::broken, 44min}}), 99.9).verdict ==
          ObjectiveVerdict::missed);
    CHECK(!availability_of(month_with({{state, 30 * 24h}})));
}

TEST_CASE("maintenance does not count, and a part that is not watched has no figure") {
    CHECK(judge(month_with({{PartState::maintenance, 15 * 24h}}), 99.9).text ==
          "met. 100 % against 99.9 %; 0 of 22 minutes used.");
    CHECK(!availability_of(
        month_with({{PartState::not_watched, 30 * 24h - 1min}, {PartState::broken, 1min}})));
}

}  // namespace test_objective
