#include <algorithm>

#include "exporters/rows/node_rows.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_node_rows {

using namespace druidwatch;
using namespace druidwatch::exporters;
using cluster::Role;
using cluster::ServerMode;
using test::Scene;

namespace {

NodeRow row(const Scene& scene, Tier tier, const std::string& name) {
    for (const auto& [each, rows] : node_rows(scene.facts())) {
        if (each != tier) continue;
        const auto found = std::ranges::find(rows, Scene::node(name), &NodeRow::node);
        REQUIRE(found != rows.end());
        return *found;
    }
    FAIL("no such tier");
    return {};
}

Scene well() {
    Scene scene;
    scene.all_is_well();
    return scene;
}

/// State and note in one text, as on the page.
std::string said(const NodeRow& row) { return std::string(name_of(row.state)) + ": " + row.note; }

}  // namespace

TEST_CASE("tiers stand in the order of dependence") {
    std::vector<Tier> tiers;
    for (const auto& tier : node_rows(well().facts())) tiers.push_back(tier.tier);
    CHECK(tiers == std::vector<Tier>{Tier::zookeeper, Tier::metadata, Tier::coordinator,
                                     Tier::overlord, Tier::broker, Tier::balancer, Tier::router});
}

TEST_CASE("a tier that is not watched has no rows") {
    auto scene = well();
    scene.view().zookeeper.reset();
    scene.view().druid.reset();
    const auto tiers = node_rows(scene.facts());
    REQUIRE(tiers.size() == 1);
    CHECK(tiers.front().tier == Tier::metadata);
}

TEST_CASE("in a healthy cluster, every row says what its node is") {
    const auto scene = well();
    CHECK(said(row(scene, Tier::zookeeper, "zk1")) == "leading: leader");
    CHECK(said(row(scene, Tier::zookeeper, "zk2")) == "up: follower");
    CHECK(said(row(scene, Tier::metadata, "pg1")) == "leading: primary");
    CHECK(said(row(scene, Tier::metadata, "pg2")) == "up: standby · lag 0 s");
    CHECK(said(row(scene, Tier::metadata, "pg-vip")) == "up: endpoint · primary");
    CHECK(said(row(scene, Tier::overlord, "m1")) == "leading: leader");
    CHECK(said(row(scene, Tier::overlord, "m2")) == "up: standby");
    CHECK(said(row(scene, Tier::broker, "b1")) == "up: 1 ms");
    CHECK(row(scene, Tier::coordinator, "m1").leads ==
          std::vector<std::string_view>{"coordinator", "overlord"});
    CHECK(row(scene, Tier::broker, "b1").last_answer == scene.instant().wall);
}

TEST_CASE("each kind of failure gives its node a state") {
    const auto failing = [](Reason reason) {
        return said(row(well().fails_broker("b1", reason), Tier::broker, "b1"));
    };
    CHECK(failing(Reason::refused) == "down: refused");
    CHECK(failing(Reason::reset) == "rejected: reset");
    CHECK(failing(Reason::timed_out) == "silent: timed out");
    CHECK(failing(Reason::authentication) == "not_allowed: authentication");
}

TEST_CASE("a node is unknown if it was never asked, or if its answer is too old") {
    CHECK(said(row(Scene{}, Tier::broker, "b1")) == "unknown: not asked yet");
    CHECK(said(row(well().at(10min), Tier::broker, "b1")) == "unknown: no recent answer");
    CHECK(row(well().at(10min), Tier::broker, "b1").last_answer.has_value());
}

TEST_CASE("the row of a failing node has its last answer and the failure") {
    auto scene = well();
    const auto answered = scene.instant().wall;
    scene.at(1s).fails_broker("b1", Reason::refused);
    CHECK(row(scene, Tier::broker, "b1").last_answer == answered);
    CHECK(row(scene, Tier::broker, "b1").said == "question on b1:8082: refused");
}

TEST_CASE("a member that answers but does not serve is degraded, and the note says why") {
    const auto zk1 = [](Scene& scene) { return said(row(scene, Tier::zookeeper, "zk1")); };
    CHECK(zk1(well().says_state("zk1", test::state_of(ServerMode::not_serving))) ==
          "degraded: not serving");
    CHECK(zk1(well().fails_session("zk1", Reason::timed_out)) ==
          "degraded: leader · no new sessions");
    CHECK(zk1(well().fails_session("zk1", Reason::closed)) ==
          "degraded: leader · rejects new sessions");
    CHECK(zk1(well().says_state("zk1", test::state_of(ServerMode::standalone))) ==
          "degraded: standalone");
}

TEST_CASE("a member that allows no four-letter words can still serve") {
    auto scene = well();
    scene.fails_state("zk2", Reason::not_allowed).fails_ruok("zk2", Reason::not_allowed);
    CHECK(said(row(scene, Tier::zookeeper, "zk2")) == "up: grants sessions");
    CHECK(!row(scene, Tier::zookeeper, "zk2").claims);
}

TEST_CASE("a standby that does not stream is degraded") {
    CHECK(said(row(well().is_standby("pg2", 0x3000000, "stopped"), Tier::metadata, "pg2")) ==
          "degraded: standby · lag 0 s · does not stream");
}

TEST_CASE("an endpoint that leads to a standby is degraded") {
    CHECK(said(row(well().endpoint_leads_to("pg2"), Tier::metadata, "pg-vip")) ==
          "degraded: endpoint · not the primary");
}

TEST_CASE("a leader that does not hold the latch is a false leader") {
    const auto scene = well().leads("m2", Role::overlord);
    CHECK(said(row(scene, Tier::overlord, "m1")) == "leading: leader");
    CHECK(said(row(scene, Tier::overlord, "m2")) == "leading: false leader");
}

TEST_CASE("if the latch is not known, no leader is called false") {
    const auto scene = well().leads("m2", Role::overlord).hides_latches();
    CHECK(said(row(scene, Tier::overlord, "m2")) == "leading: leader");
}

TEST_CASE(
    "a standby without an entry in the latch is degraded, and so is a holder that does not lead") {
    CHECK(said(row(well().shows_latch(Role::overlord, {"m1"}), Tier::overlord, "m2")) ==
          "degraded: standby · not in the latch");
    CHECK(said(row(well().denies("m1", Role::overlord), Tier::overlord, "m1")) ==
          "degraded: holds the latch, but does not lead");
}

TEST_CASE("a ready Broker is degraded if a query fails, but not if queries are not allowed") {
    CHECK(said(row(well().fails_query("b1", Reason::timed_out), Tier::broker, "b1")) ==
          "degraded: ready · SELECT 1 fails");
    CHECK(row(well().fails_query("b1", Reason::authentication), Tier::broker, "b1").state ==
          NodeState::up);
    CHECK(said(row(well().broker_not_ready("b1"), Tier::broker, "b1")) == "degraded: not ready");
}

TEST_CASE(
    "leaders are counted by their own answers, and two are two even if other nodes are silent") {
    const auto leading = [](const Scene& scene) {
        return leaders(node_rows(scene.facts()).front());
    };
    const auto silent = [](Scene& scene, const std::string& member, Reason reason) {
        scene.fails_session(member, reason).fails_state(member, reason).fails_ruok(member, reason);
    };
    auto scene = well();
    CHECK(leading(scene) == 1);
    silent(scene, "zk3", Reason::timed_out);
    CHECK(leading(scene) == std::nullopt);
    scene.says_state("zk2", test::leader_state(1));
    CHECK(leading(scene) == 2);

    auto crashed = well();
    silent(crashed, "zk3", Reason::refused);
    CHECK(leading(crashed) == 1);
}

TEST_CASE("a ZooKeeper member that refuses is down, whatever it answered before") {
    test::Scene scene;
    scene.all_is_well().at(1s).fails_session("zk1", Reason::refused);
    CHECK(node_rows(scene.facts()).front().nodes.front().state == NodeState::down);
}

TEST_CASE("a node is down by its status, and not by its own answers alone") {
    auto scene = well();
    scene.at(1s).announces({"m1", "m2", "b1", "b2"}).at(2s).fails_broker("b1", Reason::timed_out);
    CHECK(said(row(scene, Tier::broker, "b1")) == "silent: timed out");
    scene.at(3s).announces({"m1", "m2", "b2"});
    CHECK(said(row(scene, Tier::broker, "b1")) == "down: timed out · is not announced any more");
    scene.at(4s).fails_broker("b2", Reason::refused).at(5s);
    scene.broker("b2").peer_observation =
        cluster::PeerObservation{"watch2:19105", scene.instant(), scene.now()};
    CHECK(said(row(scene, Tier::broker, "b2")) == "silent: refused · answers another agent");
}

}  // namespace test_node_rows
