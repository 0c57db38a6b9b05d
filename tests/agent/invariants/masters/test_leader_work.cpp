#include "../judged.hpp"
#include "cluster/record_answer.hpp"

namespace test_leader_work {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::Duties;
using cluster::LeaderRequest;
using cluster::Role;
using invariants::State;

namespace {

/// Since druid.coordinator.startDelay is 0, a new leader gets no time to read its segments.
Scene without_start_delay() {
    auto scene = healthy();
    auto properties = Scene::properties();
    properties.start_delay = 0s;
    scene.tells("m1", properties);
    return scene;
}

}  // namespace

TEST_CASE("a leader whose work hangs or fails does not do it, for the budget") {
    auto scene = without_start_delay();
    const auto verdict = [&](Tier tier = Tier::coordinator) {
        return judged(scene, tier, "LeaderNotInitialized", "m1");
    };
    CHECK(verdict().state == State::holds);
    scene.at(1s).fails_work("m1", Role::coordinator, Reason::timed_out);
    CHECK(verdict().state == State::violated);
    CHECK(verdict().hold == 35s);
    scene.fails_work("m1", Role::coordinator, Reason::unavailable);
    CHECK(verdict().state == State::violated);
    // A leading Overlord that is not ready yet answers 503 to `workers` (OverlordResource.java).
    scene.answers_as_leader("m1", Role::overlord, {LeaderRequest::Status::nowhere, {}});
    CHECK(verdict(Tier::overlord).text ==
          "Overlord m1:8081 says that it leads, but does not do its work: answers 503.");
    scene.fails_work("m1", Role::overlord, Reason::not_allowed);
    CHECK(verdict(Tier::overlord).state == State::unknown);
}

TEST_CASE("what was asked of a standby says nothing about the leader that it became") {
    auto scene = healthy();
    scene.at(10s).denies_both("m1").leads_both("m2");
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m2") == State::unknown);
    scene.at(11s).works("m2");
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m2") == State::holds);
}

TEST_CASE("a new Coordinator may be silent while it reads its segments from the database") {
    auto scene = healthy();
    const auto it = [&] { return state(scene, Tier::coordinator, "LeaderNotInitialized", "m1"); };
    const auto be_silent = [&](milliseconds when) {
        scene.at(when).again().fails_work("m1", Role::coordinator, Reason::timed_out);
    };
    be_silent(1min);
    CHECK(it() == State::unknown);
    scene.fails_work("m1", Role::overlord, Reason::timed_out);
    CHECK(state(scene, Tier::overlord, "LeaderNotInitialized", "m1") == State::violated);
    scene.fails_work("m1", Role::coordinator, Reason::unavailable);
    CHECK(it() == State::violated);
    be_silent(90s);
    scene.fails_database("pg1", Reason::refused);
    CHECK(it() == State::violated);
    scene.is_primary("pg1");
    be_silent(2min - 1s);
    CHECK(it() == State::unknown);
    be_silent(2min);  // although the start delay is 5 min
    CHECK(it() == State::violated);
}

TEST_CASE("a database that is not watched may have the segments that a new Coordinator reads") {
    auto scene = healthy();
    scene.at(1min).again().fails_work("m1", Role::coordinator, Reason::timed_out);
    scene.view().metadata.reset();
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m1") == State::unknown);
}

TEST_CASE("a short freeze of a leader shows only as a late answer to isLeader") {
    auto scene = without_start_delay();
    const auto it = [&] { return state(scene, Tier::coordinator, "LeaderNotInitialized", "m1"); };
    scene.at(3s).took(2s).fails_work("m1", Role::coordinator, Reason::timed_out);
    scene.at(3500ms).took(1500ms).leads_both("m1");
    CHECK(it() == State::violated);  // it may be slow for ever
    scene.at(4s).took(1ms).leads_both("m1");
    CHECK(it() == State::unknown);
}

TEST_CASE("who holds the latch and denies leading does not get ready") {
    auto scene = healthy();
    scene.at(1s).denies("m1");
    const auto verdict = judged(scene, Tier::coordinator, "LeaderNotInitialized", "m1");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.text.contains("holds the latch but says that it does not lead"));
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m2") == State::holds);
    scene.hides_latches();
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m1") == State::unknown);
}

TEST_CASE("a master that has started again does not lead by the entry of its earlier session") {
    auto scene = healthy();
    scene.at(1s).denies("m1").shows_latch(Role::coordinator, {"m1", "m2", "m1"});
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m1") == State::holds);
    scene.shows_latch(Role::coordinator, {"m1", "m2"});
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m1") == State::violated);
}

TEST_CASE("a leader that did not work is well as a standby, also where no latch can be seen") {
    auto scene = without_start_delay();
    scene.view().zookeeper.reset();
    scene.at(1s).fails_work("m1", Role::coordinator, Reason::timed_out);
    const auto it = [&] { return state(scene, Tier::coordinator, "LeaderNotInitialized", "m1"); };
    CHECK(it() == State::violated);
    scene.at(2s).denies("m1");
    CHECK(it() == State::unknown);  // nobody leads yet
    scene.at(3s).leads("m2");
    CHECK(it() == State::holds);
}

TEST_CASE("no leader has a leader that is not initialized as its cause") {
    const auto& causes = invariants::find({Tier::overlord, "NoLeader"})->because_of;
    CHECK(std::ranges::count(causes, std::string_view("LeaderNotInitialized"),
                             &invariants::InvariantId::name) == 1);
}

TEST_CASE("duties that end no run for three periods stand still, by our own clock") {
    auto scene = without_start_delay();
    auto& leader = scene.master("m1");
    const auto look = [&](milliseconds at, std::string ended) {
        scene.at(at).again();
        leader.record_duties(scene.answer(Duties{{{"Historical", 60s, std::move(ended)}}}));
        return state(scene, Tier::coordinator, "DutiesStale", "m1");
    };
    // Druid's clock may be hours off: only that it moves counts.
    CHECK(look(60s, "1970-01-01T00:01:00Z") == State::holds);
    CHECK(look(240s, "1970-01-01T00:01:00Z") == State::holds);
    CHECK(look(255s, "1970-01-01T00:01:00Z") == State::violated);
    CHECK(judged(scene, Tier::coordinator, "DutiesStale", "m1").text ==
          "Duties of the leading Coordinator m1:8081 have not finished for more than 3 min: "
          "Historical.");
    CHECK(look(270s, "1970-01-01T00:02:00Z") == State::holds);
}

TEST_CASE("duties begin a delay after the election, and are not missed before") {
    auto scene = healthy();
    const auto look = [&](milliseconds at) {
        scene.at(at).again();
        return state(scene, Tier::coordinator, "DutiesStale", "m1");
    };
    CHECK(look(5min + 170s) == State::holds);  // by default after 5 min, and then 3 periods
    CHECK(look(5min + 185s) == State::violated);
}

TEST_CASE("the first run after a start may come late and take long") {
    auto scene = healthy();
    auto& leader = scene.master("m1");
    const auto look = [&](milliseconds at, bool paused = false) {
        scene.at(at).again();
        leader.record_duties(scene.answer(Duties{{{"Historical", 5s, "", 5s, paused}}}));
        return state(scene, Tier::coordinator, "DutiesStale", "m1");
    };
    CHECK(look(1h) == State::holds);  // it has started again, and leads as before
    for (auto at = 1h + 30s; at <= 1h + 10min; at += 30s) CHECK(look(at) == State::holds);
    CHECK(look(1h + 10min + 1s) == State::violated);
    CHECK(look(1h + 20min) == State::holds);  // it may have been elected again meanwhile
    CHECK(look(2h, true) == State::holds);
    CHECK(look(2h + 1min) == State::holds);  // the pause has just ended
}

TEST_CASE("runs that take long, and a pause, are no standstill") {
    auto scene = healthy();
    auto& leader = scene.master("m1");
    const auto look = [&](milliseconds at, cluster::DutyGroup group) {
        scene.at(at).again();
        leader.record_duties(scene.answer(Duties{{std::move(group)}}));
        return state(scene, Tier::coordinator, "DutiesStale", "m1");
    };
    const cluster::DutyGroup lasting{"Historical", 5s, "12:00:00", 25s};
    CHECK(look(10min, lasting) == State::holds);
    CHECK(look(10min + 70s, lasting) == State::holds);
    CHECK(look(10min + 80s, lasting) == State::violated);
    CHECK(look(10min + 90s, {"Historical", 5s, "12:00:00", 25s, true}) == State::holds);
}

TEST_CASE("a leader that lists no duties does not work, and one before Druid 32 may work") {
    auto scene = healthy();
    scene.at(1s).master("m1").record_duties(scene.answer(Duties{}));
    const auto verdict = judged(scene, Tier::coordinator, "DutiesStale", "m1");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.hold == 35s);
    scene.master("m1").record_duties(scene.answer(Duties{.groups = {}, .are_listed = false}));
    CHECK(verdicts_of(*invariants::find({Tier::coordinator, "DutiesStale"}), scene).empty());
}

TEST_CASE("a failure of the leader's work from before a silence proves nothing") {
    auto scene = healthy();
    const auto it = [&] { return state(scene, Tier::overlord, "LeaderNotInitialized", "m1"); };
    scene.at(1s).again().fails_work("m1", Role::overlord, Reason::unavailable);
    CHECK(it() == State::violated);
    scene.at(4s).fails_master("m1", Reason::timed_out);
    scene.at(5s).leads_both("m1");
    CHECK(it() == State::unknown);
}

TEST_CASE("a page waits for the session timeout that ZooKeeper grants, and 2 min at most") {
    auto scene = healthy();
    auto properties = Scene::properties();
    properties.session_timeout = 1h;
    scene.tells("m1", properties);
    const auto hold = [&] {
        scene.fails_work("m1", Role::overlord, Reason::timed_out);
        return judged(scene, Tier::overlord, "LeaderNotInitialized", "m1").hold;
    };
    const auto grant_at_most = [&](milliseconds timeout) {
        auto conf = membership_of(1, 3);
        conf.max_session_timeout = timeout;
        record_answer(scene.view(), {cluster::checks::conf, Scene::node("zk1"), scene.answer(conf)},
                      {});
    };
    CHECK(hold() == 2min);
    grant_at_most(40s);
    CHECK(hold() == 45s);
    grant_at_most(1h);
    CHECK(hold() == 2min);
}

}  // namespace test_leader_work
