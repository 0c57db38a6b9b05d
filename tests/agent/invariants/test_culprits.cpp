// Which nodes a verdict names for the repair.
#include "agent/invariants/judged.hpp"

namespace test_culprits {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::Role;
using Names = std::vector<std::string>;

namespace {

Names culprits(const Scene& scene, Tier tier, std::string_view name) {
    const auto verdict = judged(scene, tier, name);
    REQUIRE(verdict.state == invariants::State::violated);
    return verdict.culprits;
}

}  // namespace

TEST_CASE("a lost quorum names the dead members, and not the one that is left") {
    auto scene = healthy();
    for (const auto time : {20s, 21s, 22s}) {
        scene.at(time).says_imok("zk1").fails_session("zk1", Reason::reset);
        for (const auto* member : {"zk2", "zk3"})
            scene.fails_ruok(member, Reason::refused)
                .fails_state(member, Reason::refused)
                .fails_session(member, Reason::refused);
    }
    CHECK(culprits(scene, Tier::zookeeper, "QuorumLost") == Names{"zk2:2181", "zk3:2181"});
}

TEST_CASE("only the last primary is named, and Druid's address only beside a primary") {
    auto scene = healthy();
    scene.at(1s).fails_database("pg1", Reason::refused).fails_endpoint(Reason::refused);
    CHECK(culprits(scene, Tier::metadata, "EndpointNotPrimary").empty());
    SECTION("the standby is down, too") {
        scene.fails_database("pg2", Reason::refused);
        CHECK(culprits(scene, Tier::metadata, "NoPrimary") == Names{"pg1:5432"});
    }
    SECTION("the standby was promoted") {
        scene.at(2s).is_primary("pg2", 0x3000000, 2).fails_endpoint(Reason::refused);
        CHECK(culprits(scene, Tier::metadata, "EndpointNotPrimary") ==
              Names{scene.view().metadata->endpoint->hosts.front().node});
        scene.at(3s).fails_database("pg2", Reason::refused);
        CHECK(culprits(scene, Tier::metadata, "NoPrimary") == Names{"pg2:5432"});
    }
}

TEST_CASE("an outage does not name a node that is only silent") {
    auto scene = healthy();
    scene.view().druid->balancers.clear();
    scene.view().druid->routers.clear();
    scene.at(1s).fails_broker("b1", Reason::refused).fails_broker("b2", Reason::timed_out);
    scene.at(12s).again();
    CHECK(culprits(scene, Tier::broker, "NoneServing") == Names{"b1:8082"});
}

TEST_CASE("the false leader is named only beside a true one") {
    const auto with_latch = [](const Names& entries) {
        auto scene = healthy();
        scene.at(1s).leads("m2").at(2s).leads("m1").at(3s).leads("m2");
        scene.shows_latch(Role::coordinator, entries);
        return culprits(scene, Tier::coordinator, "MultipleLeaders");
    };
    CHECK(with_latch({"m2"}) == Names{"m1:8081"});
    CHECK(with_latch({"m1", "m2"}).empty());
    CHECK(with_latch({}).empty());
}

TEST_CASE("a master that is down is told with its roles and its successor") {
    auto scene = healthy();
    const auto text_of = [&](const std::string& master) {
        return judged(scene, Tier::master, "NodeDown", master).text;
    };
    SECTION("the leader") {
        scene.at(1s).fails_master("m1", Reason::refused);
        CHECK(text_of("m1") == "Master m1:8081 is down. It led as Coordinator and Overlord.");
        scene.at(2s).leads_both("m2");
        CHECK(text_of("m1").ends_with("Coordinator and Overlord, and m2:8081 took over."));
    }
    SECTION("a standby that led long ago") {
        scene.at(1s).denies_both("m1").at(2s).leads_both("m2");
        scene.at(1min).again().fails_master("m1", Reason::refused);
        CHECK(text_of("m1") == "Master m1:8081 is down.");
    }
}

}  // namespace test_culprits
