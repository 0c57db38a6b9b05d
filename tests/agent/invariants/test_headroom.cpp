#include "invariants/headroom.hpp"
#include "judged.hpp"

namespace test_headroom {

using namespace druidwatch;
using namespace druidwatch::test;

namespace {

std::optional<int> of(const Scene& scene, Tier tier) {
    for (const auto& entry : invariants::headroom(scene.facts())) {
        if (entry.tier == tier) return entry.nodes;
    }
    FAIL("no tier " << name_of(tier));
    return {};
}

}  // namespace

TEST_CASE("a healthy cluster can lose one more of each doubled tier") {
    Scene scene;
    scene.at(1s).all_is_well();
    for (const auto tier :
         {Tier::zookeeper, Tier::metadata, Tier::coordinator, Tier::overlord, Tier::broker}) {
        CAPTURE(tier);
        CHECK(of(scene, tier) == 1);
    }
    CHECK(of(scene, Tier::balancer) == 0);
    CHECK(invariants::lowest(invariants::headroom(scene.facts())) == 0);
}

TEST_CASE("a node that fails often is no spare, although it answers now") {
    Scene scene;
    scene.at(1s).all_is_well();
    auto& view = scene.view();
    const std::pair<Tier, std::string> nodes[] = {
        {Tier::zookeeper, view.zookeeper->members.back().node},
        {Tier::metadata, view.metadata->nodes.back().node},
        {Tier::coordinator, view.druid->masters.back().node},
        {Tier::broker, view.druid->brokers.back().node}};
    for (const auto& [tier, node] : nodes) {
        CAPTURE(tier);
        CHECK(of(scene, tier) == 1);
        view.recent_failures.nodes[{cluster::tier_of_process(tier), node}].fault =
            cluster::Intermittence::confirmed;
        CHECK(of(scene, tier) == 0);
    }
}

TEST_CASE("headroom is unknown until the agent knows which processes there are") {
    Scene scene;
    scene.at(1s).all_is_well();
    scene.view().druid->knows_all_masters = false;
    CHECK(!of(scene, Tier::broker));
    CHECK(!of(scene, Tier::coordinator));
}

TEST_CASE("the Brokers of the smallest service decide how many may fail") {
    Scene scene;
    scene.at(1s).all_is_well();
    auto& brokers = scene.view().druid->brokers;
    scene.broker("b1").service = "druid/broker";
    scene.broker("b2").service = "druid/cold";
    for (const auto* name : {"b1", "b1", "b2"}) brokers.push_back(scene.broker(name));
    CHECK(of(scene, Tier::broker) == 1);
    brokers.pop_back();
    CHECK(of(scene, Tier::broker) == 0);
}

TEST_CASE("headroom is unknown where a node does not say, negative where the tier has stopped") {
    Scene scene;
    scene.at(1s).all_is_well();
    scene.at(2s)
        .fails_broker("b1", Reason::timed_out)
        .fails_master("m1", Reason::refused)
        .fails_master("m2", Reason::refused);
    CHECK(!of(scene, Tier::broker));
    CHECK(of(scene, Tier::coordinator) == -1);
    scene.fails_database("pg1", Reason::refused).is_standby("pg2", 1, "");
    CHECK(of(scene, Tier::metadata) == -1);
}

TEST_CASE("a role has not stopped if a master leads that is not watched") {
    Scene scene;
    scene.at(1s).all_is_well();
    scene.view().zookeeper.reset();
    // A Service of Kubernetes leads to m2.
    test::remove_nodes(scene.view().druid->masters,
                       [](const auto& one) { return one.node == "m1:8081"; });
    CHECK(!of(scene, Tier::coordinator));
    scene.names_leader_at("m2", "");
    CHECK(of(scene, Tier::coordinator) == -1);
}

TEST_CASE("without any Broker, their tier has stopped") {
    Scene scene;
    scene.at(1s).all_is_well().view().druid->brokers.clear();
    scene.at(2s).fails_balancer(Reason::refused).fails_router("r1", Reason::refused);
    scene.view().zookeeper->record_announcements(scene.answer(cluster::Announcements{
        {{.role = "HISTORICAL", .host = "h1", .plaintext_port = 8083}}, Scene::node("zk1")}));
    CHECK(of(scene, Tier::broker) == -1);
}

TEST_CASE("a group of databases can lose members only as long as most of them are left") {
    Scene scene;
    scene.at(1s).all_is_well();
    const auto with_members = [&](int size, int reachable) {
        const cluster::DatabaseState member{.product = cluster::Product::mariadb,
                                            .writable = true,
                                            .lineage = "cluster",
                                            .group = cluster::Group{.id = "cluster",
                                                                    .size = size,
                                                                    .reachable = reachable,
                                                                    .quorum = true,
                                                                    .multi_primary = true}};
        scene.says_database("pg1", member).says_database("pg2", member);
        return of(scene, Tier::metadata);
    };
    CHECK(with_members(3, 3) == 1);
    CHECK(with_members(2, 2) == 0);
    CHECK(with_members(3, 2) == 0);
}

TEST_CASE("an ensemble that is silent to us may serve others, one that refuses has stopped") {
    Scene scene;
    scene.at(1s).all_is_well();
    scene.at(2s);
    for (const auto* zk : {"zk1", "zk2", "zk3"}) {
        scene.fails_session(zk, Reason::timed_out).fails_ruok(zk, Reason::timed_out);
        scene.fails_state(zk, Reason::timed_out);
    }
    CHECK(!of(scene, Tier::zookeeper));
    scene.at(3s);
    for (const auto* zk : {"zk1", "zk2", "zk3"}) {
        scene.fails_session(zk, Reason::refused).fails_ruok(zk, Reason::refused);
    }
    CHECK(of(scene, Tier::zookeeper) == -2);
}

}  // namespace test_headroom
