#include "cluster/peer_reach.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_peer_reach {

using namespace druidwatch;
using namespace druidwatch::cluster;
using test::Scene;

namespace {

const std::string watch2 = "watch2:19105";

/// The peer says, now, how long ago zk2 answered it.
bool hears(Scene& scene, milliseconds ago, const std::string& peer = watch2) {
    return record_peer_report(scene.view(), peer, {{Scene::node("zk2"), ago}}, scene.instant());
}

const PeerObservation* reached_by(Scene& scene) {
    return scene.view().zookeeper->members[1].reached_by(scene.now());
}

Scene cut_off_at_10s(Reason reason = Reason::timed_out) {
    Scene scene;
    scene.at(0s).all_is_well();
    scene.at(10s).fails_session("zk2", reason).fails_ruok("zk2", reason);
    return scene;
}

}  // namespace

TEST_CASE("a node is reached by a peer if it answered the peer after it stopped answering us") {
    auto scene = cut_off_at_10s();
    CHECK(!reached_by(scene));
    scene.at(14s);
    CHECK(hears(scene, 2s));
    REQUIRE(reached_by(scene));
    CHECK(reached_by(scene)->peer == watch2);
    CHECK(reached_by(scene)->answered.mono == scene.now() - 2s);
}

TEST_CASE("an answer to a peer from before the silence does not count") {
    auto scene = cut_off_at_10s();
    scene.at(12s);
    CHECK(!hears(scene, 2500ms));
    CHECK(!reached_by(scene));
}

TEST_CASE("what a peer says does not count for a node that answers us or closes the connection") {
    Scene scene;
    scene.at(0s).all_is_well();
    CHECK(!hears(scene, 0s));
    CHECK(!reached_by(scene));
    auto rejected = cut_off_at_10s(Reason::closed);
    rejected.at(14s);
    CHECK(!hears(rejected, 1s));
}

TEST_CASE("a node is not reached if one question is not allowed and the others get no answer") {
    auto scene = cut_off_at_10s();
    scene.at(11s).fails_ruok("zk2", Reason::not_allowed);
    scene.at(14s);
    CHECK(hears(scene, 1s));
}

TEST_CASE(
    "what a peer says ends when the peer does not reach the node either, or is silent itself") {
    auto scene = cut_off_at_10s();
    scene.at(14s);
    hears(scene, 1s);
    const auto ends = next_peer_observation_ends(scene.view(), scene.now());
    CHECK(ends == scene.now() + PeerObservation::fresh_for + 1ms);
    scene.at(14s + PeerObservation::fresh_for + 1ms);
    CHECK(!reached_by(scene));
    CHECK(!next_peer_observation_ends(scene.view(), scene.now()));

    scene.at(20s);
    hears(scene, 1s);
    scene.at(21s);
    CHECK(record_peer_report(scene.view(), watch2, {}, scene.instant()));
    CHECK(!reached_by(scene));
}

TEST_CASE("if only one of two peers reaches a node, that is enough") {
    auto scene = cut_off_at_10s();
    scene.at(14s);
    hears(scene, 1s, "watch3:19105");
    CHECK(!record_peer_report(scene.view(), watch2, {}, scene.instant()));
    CHECK(reached_by(scene)->peer == "watch3:19105");
}

TEST_CASE("a master is reached if either of its roles answers") {
    Scene scene;
    scene.at(0s).all_is_well();
    scene.at(1s).fails_master("m2", Reason::refused);
    scene.at(3s);
    record_peer_report(scene.view(), watch2, {{Scene::node("m2"), 1s}}, scene.instant());
    CHECK(scene.master("m2").reached_by(scene.now()));
    scene.denies("m2", Role::overlord);
    CHECK(!scene.master("m2").reached_by(scene.now()));
}

}  // namespace test_peer_reach
