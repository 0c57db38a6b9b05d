#include "agent/invariants/judged.hpp"
#include "analysis/lost_hosts.hpp"
#include "invariants/node_down.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_lost_hosts {

using namespace druidwatch;
using invariants::host_down;
using invariants::State;
using test::Scene;

namespace {

struct SharedHosts {
    SharedHosts() { Scene::has_shared_hosts = true; }
    ~SharedHosts() { Scene::has_shared_hosts = false; }
};

/// The second host has lost its power, with a server of each kind. ZooKeeper has ended all sessions
/// from there.
Scene host_2_is_lost() {
    Scene scene;
    scene.all_is_well().at(40s).again();
    scene.at(43s)
        .fails_session("zk2", Reason::timed_out)
        .fails_ruok("zk2", Reason::timed_out)
        .fails_state("zk2", Reason::timed_out)
        .says_state("zk1", test::leader_state(1))
        .fails_database("pg2", Reason::timed_out)
        .fails_master("m2", Reason::timed_out)
        .fails_broker("b2", Reason::timed_out)
        .announces({"m1", "b1", "r1"});
    return scene;
}

auto proof(Scene& scene) { return is_host_lost(scene.facts(), "node2:5432"); }

using States = std::map<std::string, State>;

/// What the rows HostDown of all tiers say, by node.
States states(Scene& scene) {
    const auto now = scene.instant().mono;
    auto& view = scene.view();
    view.lost_hosts = analysis::lost_hosts(scene.facts());
    States all;
    for (const auto tier :
         {Tier::zookeeper, Tier::metadata, Tier::master, Tier::broker, Tier::router}) {
        for (const auto& verdict : host_down(view, tier, now)) all[verdict.node] = verdict.state;
    }
    return all;
}

}  // namespace

TEST_CASE("a database that is watched without Druid has no lost host") {
    const SharedHosts shared;
    auto scene = host_2_is_lost();
    scene.view().druid.reset();
    scene.view().zookeeper.reset();
    CHECK_FALSE(proof(scene));
}

TEST_CASE("a database that refuses does not prove that a silent member on its host is down") {
    const SharedHosts shared;
    auto scene = host_2_is_lost();
    scene.view().druid.reset();
    scene.fails_state("zk1", Reason::timed_out).fails_database("pg2", Reason::refused);
    CHECK(states(scene).empty());
    CHECK(test::state(scene, Tier::metadata, "NodeDown", "pg2") == State::violated);
    scene.fails_session("zk2", Reason::refused).fails_ruok("zk2", Reason::refused);
    CHECK(states(scene)["node2:2181"] == State::violated);
}

TEST_CASE("a Router and a ZooKeeper member that are only silent prove nothing about their host") {
    const SharedHosts shared;
    Scene scene;
    scene.all_is_well().at(40s).again();
    scene.view().metadata.reset();
    scene.view().druid->masters.clear();
    scene.view().druid->brokers.clear();
    scene.at(41s).fails_router("r1", Reason::timed_out).fails_session("zk1", Reason::timed_out);
    scene.fails_ruok("zk1", Reason::timed_out).fails_state("zk1", Reason::timed_out);
    CHECK(states(scene).empty());
}

TEST_CASE("a host with one process tells nothing of its own") {
    auto scene = host_2_is_lost();
    CHECK(states(scene).empty());
    // The same servers, on a host that the configuration calls by four names.
    scene.view().same_hosts = {
        {"zk2", "druid2"}, {"pg2", "druid2"}, {"m2", "druid2"}, {"b2", "druid2"}};
    CHECK(states(scene).size() == 4);
}

TEST_CASE("after a host is back, its nodes have time to start") {
    const SharedHosts shared;
    auto scene = host_2_is_lost();
    REQUIRE(states(scene).size() == 4);
    scene.at(100s).again();
    scene.grants_session("zk2").says_imok("zk2").says_state(
        "zk2", test::state_of(cluster::ServerMode::follower));
    const auto all_are = [&](State state) {
        const auto now = states(scene);
        return now.size() == 4 &&
               std::ranges::all_of(now, [&](const auto& one) { return one.second == state; });
    };
    CHECK(all_are(State::unknown));
    SECTION("a node that does not start has a fault of its own") {
        scene.at(100s + invariants::nodes_start_within).again();
        CHECK(all_are(State::holds));
    }
    SECTION("a node that answers may still be starting") {
        scene.at(130s).all_is_well();
        SECTION("a Broker") { scene.broker_not_ready("b2"); }
        SECTION("a master") { scene.shows_latch(cluster::Role::overlord, {"m1"}); }
        SECTION("a standby") { scene.is_standby("pg2", 0x3000000, ""); }
        CHECK(all_are(State::unknown));
        scene.at(140s).all_is_well();
        CHECK(all_are(State::holds));
    }
    SECTION("it is over when all are up") {
        scene.at(130s).all_is_well();
        CHECK(all_are(State::holds));
        scene.at(1h).all_is_well();
        CHECK(states(scene).empty());
    }
}

TEST_CASE("a host stays lost when the agent forgets the Druid processes there") {
    const SharedHosts shared;
    auto scene = host_2_is_lost();
    REQUIRE(states(scene).size() == 4);
    auto& druid = *scene.view().druid;
    test::remove_nodes(druid.masters,
                       [](const auto& master) { return master.node == "node2:8081"; });
    test::remove_nodes(druid.brokers,
                       [](const auto& broker) { return broker.node == "node2:8082"; });
    scene.view().metadata.reset();
    CHECK(states(scene) == States{{"node2:2181", State::violated}});
}

TEST_CASE("a cluster without Druid is judged, too") {
    const SharedHosts shared;
    auto scene = host_2_is_lost();
    scene.view().druid.reset();
    CHECK(proof(scene));
}

}  // namespace test_lost_hosts
