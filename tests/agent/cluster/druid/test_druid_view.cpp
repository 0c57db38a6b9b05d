#include "cluster/discovery/node_list.hpp"
#include "cluster/druid/druid_view.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_druid_view {

using namespace druidwatch;
using namespace druidwatch::cluster;
using druidwatch::test::Scene;

namespace {

const RoleHistory& history(const Scene& scene) {
    return scene.view().druid->history_of(Role::coordinator);
}

}  // namespace

TEST_CASE("a failover goes from the last proof of the old leader to the first of the new") {
    Scene scene;
    scene.at(0s).leads("m1").denies("m2");
    scene.at(1s).leads("m1").denies("m2");
    scene.at(2s).fails_master("m1", Reason::refused).denies("m2");
    scene.at(7s).denies("m2");
    scene.at(8s).leads("m2");
    REQUIRE(history(scene).failovers.size() == 1);
    const auto& failover = history(scene).failovers.front();
    CHECK(failover.from == Scene::node("m1"));
    CHECK(failover.to == Scene::node("m2"));
    CHECK(failover.first_proof_of_new.mono - failover.last_proof_of_old.mono == 7s);
    // Polls a second apart leave open when in that second: the middle is at most half of it off.
    CHECK(abs(failover.gap() - 6s) <= 2ms);
}

TEST_CASE("a lead ends when its connection does, not in the middle between two polls") {
    Scene scene;
    scene.at(0s).leads("m1").denies("m2");
    scene.at(900ms);
    auto refused = scene.failure<bool>("m1", Reason::refused);
    refused.trigger = Trigger::connection_closed;
    scene.view().druid->record_claim(scene.master("m1"), Role::coordinator, refused);
    scene.at(7s).denies("m2");
    scene.at(7s + 100ms).leads("m2");
    CHECK(abs(history(scene).failovers.front().gap() - 6150ms) <= 2ms);
}

TEST_CASE("a leader that leads on after one silence did not end there") {
    Scene scene;
    scene.at(0s).leads("m1").denies("m2");
    scene.at(1s).fails_master("m1", Reason::timed_out);
    scene.at(9s).leads("m1").denies("m2");
    scene.at(10s).denies("m1").leads("m2");
    CHECK(history(scene).failovers.front().gap() <= 2ms);
}

TEST_CASE("the first leader that is seen is no failover") {
    Scene scene;
    scene.at(0s).leads("m1");
    CHECK(history(scene).failovers.empty());
}

TEST_CASE("two leaders at once are no failover back and forth") {
    Scene scene;
    scene.at(0s).leads("m1").denies("m2");
    for (int i = 1; i < 10; ++i) scene.at(seconds{i}).leads("m1").leads("m2");
    CHECK(history(scene).failovers.empty());
}

TEST_CASE("a leader that comes back without another in between is no failover") {
    Scene scene;
    scene.at(0s).leads("m1").denies("m2");
    scene.at(2s).denies("m1").denies("m2");
    scene.at(5s).leads("m1").denies("m2");
    CHECK(history(scene).failovers.empty());
}

TEST_CASE("the Coordinator's latch may be elsewhere than below the base path") {
    Scene scene;
    CHECK(scene.view().druid->coordinator_path("/druid").empty());
    auto reported = Scene::properties();
    reported.coordinator_path = "/leaders";
    scene.tells("m1", reported);
    CHECK(scene.view().druid->coordinator_path("/druid") == "/leaders");
    CHECK(scene.view().druid->coordinator_path("/chroot/druid") == "/chroot/leaders");
}

TEST_CASE("processes behind one gateway are told apart by their paths") {
    const config::Global defaults;
    const auto view =
        test::configured_druid({.coordinators = {"https://gw/master1", "https://gw/master2"},
                                .brokers = {"http://b1:8082/path"}},
                               defaults);
    CHECK(view.masters.size() == 2);
    CHECK(view.masters.front().node == "gw:443/master1");
    CHECK(view.brokers.front().node == "b1:8082");
}

TEST_CASE("the session timeout is the longest that a master told") {
    Scene scene;
    CHECK(session_timeout(scene.view()) == 30s);
    auto& masters = scene.view().druid->masters;
    masters.front().properties.record({.answer = DruidProperties{.session_timeout = 6s}});
    masters.back().properties.record({.answer = DruidProperties{.session_timeout = 8s}});
    follow_session_timeout(scene.view());
    CHECK(session_timeout(scene.view()) == 8s);
    CHECK(failover_budget(scene.view()) == 13s);
}

}  // namespace test_druid_view
