#include "../judged.hpp"

namespace test_failovers {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::Role;
using invariants::State;

namespace {

/// From m1, with answers that leave nothing open about when.
void fails_over(Scene& scene, milliseconds gap) {
    scene.at(1s).leads_both("m1").denies_both("m2");
    scene.at(1s + 1ms).fails_master("m1", Reason::refused);
    scene.at(1s + gap).denies_both("m2");
    scene.at(1s + gap + 1ms).leads_both("m2");
}

}  // namespace

TEST_CASE("a failover is reported for a quarter of an hour, with how long none led") {
    auto scene = healthy();
    fails_over(scene, 7s);
    const auto verdict = judged(scene, Tier::overlord, "FailedOver");
    CHECK(verdict.state == State::violated);
    CHECK(
        verdict.text ==
        "m2:8081 is the leading Overlord now. Before, it was m1:8081. No leader was seen for 7 s.");
    scene.at(16min).again();
    CHECK(state(scene, Tier::overlord, "FailedOver") == State::holds);
}

TEST_CASE("the text about a failover just above the budget does not name the same time twice") {
    auto scene = healthy();
    fails_over(scene, 35'300ms);
    CHECK(
        judged(scene, Tier::coordinator, "FailoverSlow").text ==
        "The failover of the Coordinator from m1:8081 to m2:8081 took a little longer than 35 s.");
}

TEST_CASE("a failover that was not seen is not slow") {
    auto scene = healthy();
    for (const auto when : {1s, 20s, 60s}) {
        scene.at(when).leads_both("m1").fails_master("m2", Reason::timed_out);
    }
    scene.at(61s).denies_both("m1");
    scene.at(120s).leads_both("m2");
    CHECK(state(scene, Tier::coordinator, "FailedOver") == State::violated);
    CHECK(state(scene, Tier::coordinator, "FailoverSlow") == State::holds);

    scene.at(121s).fails_master("m2", Reason::timed_out);
    scene.at(180s).denies_both("m1");
    scene.at(181s).leads_both("m1");
    CHECK(state(scene, Tier::coordinator, "FailoverSlow") == State::holds);
}

TEST_CASE("a leader that changes four times in ten minutes flaps, and calms down after them") {
    auto scene = healthy();
    for (int i = 1; i <= 4; ++i) {
        CHECK(state(scene, Tier::overlord, "LeaderFlapping") == State::holds);
        const std::string to = i % 2 ? "m2" : "m1";
        const std::string from = i % 2 ? "m1" : "m2";
        scene.at(i * 60s).denies_both(from).leads_both(to);
    }
    const auto last_change = scene.instant();
    scene.at(5min).again();
    const auto verdict = judged(scene, Tier::overlord, "LeaderFlapping");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.since == last_change);
    scene.at(11min + 1s).again();
    CHECK(state(scene, Tier::overlord, "LeaderFlapping") == State::holds);
}

TEST_CASE("a leader that denied and then fell silent may have led again, so nothing was slow") {
    auto scene = healthy();
    scene.at(1s).denies_both("m1").denies_both("m2");
    scene.at(5s).fails_master("m1", Reason::timed_out);
    scene.at(49s).fails_master("m1", Reason::timed_out).denies_both("m2");
    scene.at(50s).leads_both("m2");
    CHECK(state(scene, Tier::coordinator, "FailedOver") == State::violated);
    CHECK(state(scene, Tier::coordinator, "FailoverSlow") == State::holds);
}

TEST_CASE("a failover is not proved to be slow if the new leader was silent in between") {
    const bool was_silent = GENERATE(false, true);
    auto scene = healthy();
    for (auto when = 1s; when <= 50s; ++when) {
        scene.at(when).denies("m1");
        if (was_silent && when < 45s) {
            scene.fails_master("m2", Reason::timed_out);
        } else {
            scene.denies("m2");
        }
    }
    scene.at(51s).leads("m2");
    const auto verdict = state(scene, Tier::coordinator, "FailoverSlow");
    CHECK(verdict == (was_silent ? State::holds : State::violated));
}

TEST_CASE("of a failover that was seen in part, only that part counts") {
    auto scene = healthy();
    for (auto when = 1s; when <= 41s; ++when) scene.at(when).denies("m1").denies("m2");
    scene.at(60s).denies("m1").fails_master("m2", Reason::timed_out);
    scene.at(61s).leads("m2");
    CHECK(
        judged(scene, Tier::coordinator, "FailoverSlow")
            .text.contains("took at least 39 s, longer"));  // the last request was just before 41 s
}

TEST_CASE("answers that waited for the agent prove no time without a leader") {
    auto scene = healthy();
    if (GENERATE(true, false)) scene.at(1s).denies("m1").denies("m2");
    auto denial = scene.at(2s).answer(false);
    denial.answered = scene.at(50s).instant();
    for (const auto* name : {"m1", "m2"})
        scene.view().druid->record_claim(scene.master(name), cluster::Role::coordinator, denial);
    scene.at(51s).leads("m2");
    CHECK(state(scene, Tier::coordinator, "FailedOver") == State::violated);
    CHECK(state(scene, Tier::coordinator, "FailoverSlow") == State::holds);
}

}  // namespace test_failovers
