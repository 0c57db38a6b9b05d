#include "../judged.hpp"
#include "analysis/standbys.hpp"

namespace test_leaders {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::Role;
using invariants::State;

namespace {

State coordinator(const Scene& scene, std::string_view name, const std::string& node = {}) {
    return state(scene, Tier::coordinator, name, node);
}

/// It does not say whom it calls the leader.
void hangs_leader_word(Scene& scene, const std::string& master) {
    auto& word = scene.master(master).role(Role::coordinator)->leader;
    word.record(scene.failure<cluster::NamedLeader>(master, Reason::timed_out));
}

}  // namespace

TEST_CASE("a silent leader may have led while the latch could not be read") {
    auto scene = healthy();
    for (auto when = 1s; when <= 9s; ++when) {
        scene.at(when).fails_master("m1", Reason::timed_out).hides_latches();
    }
    scene.at(10s).denies_both("m1").denies_both("m2");
    const auto verdict = judged(scene, Tier::coordinator, "NoLeader");
    CHECK(verdict.state == State::violated);
    CHECK_FALSE(verdict.since);  // so the outage begins now, and not at the last claim
}

TEST_CASE("while ZooKeeper can't write, a silent process without an announcement may run") {
    auto scene = healthy();
    scene.at(1s).announces({"m1", "b1", "b2", "r1"}).fails_master("m2", Reason::timed_out);
    CHECK(state(scene, Tier::master, "NodeDown", "m2") == State::violated);
    for (const auto* member : {"zk1", "zk2", "zk3"}) scene.fails_session(member, Reason::timed_out);
    CHECK(state(scene, Tier::master, "NodeDown", "m2") == State::unknown);
}

TEST_CASE("while ZooKeeper can't write, a place in the latch proves no standby") {
    auto scene = healthy();
    CHECK(coordinator(scene, "NoStandby") == State::holds);
    scene.at(1s);
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.fails_session(member, Reason::timed_out);
    }
    CHECK(coordinator(scene, "NoStandby") == State::unknown);
}

TEST_CASE("a false leader that names itself by its TLS port names no other") {
    auto scene = healthy();
    scene.master("m2").also = {"m2:8281"};
    scene.names_leader_at("m2", "https://m2:8281");
    scene.at(1s).shows_latch(Role::coordinator, {"m1"}).leads("m2");
    scene.at(2s).leads("m1");
    const auto text = judged(scene, Tier::coordinator, "MultipleLeaders").text;
    CHECK(text.ends_with("m2:8081 is the false leader: it has no entry in the latch."));
}

TEST_CASE("a true leader whose last word about the leader is old is not called false") {
    auto scene = healthy();
    scene.at(1s).names_leader("m1", "m2").shows_latch(Role::coordinator, {"m1"}).leads("m2");
    scene.at(2s).leads("m1");
    const auto text = judged(scene, Tier::coordinator, "MultipleLeaders").text;
    CHECK(text.find("m1:8081 is the false leader") == std::string::npos);
    CHECK(text.find("m2:8081 is the false leader") != std::string::npos);
}

TEST_CASE("with one master silent, a second leader can't be ruled out") {
    auto scene = healthy();
    scene.at(1s).leads("m1").fails_master("m2", Reason::timed_out);
    CHECK(coordinator(scene, "MultipleLeaders") == State::unknown);
}

TEST_CASE("a Router that waits for a silent master says nothing about its other role") {
    auto scene = healthy();
    scene.at(1s).fails_master("m1", Reason::timed_out);
    CHECK(state(scene, Tier::overlord, "LeaderUnhealthy", "m1") == State::unknown);
    scene.router("r1").routed_leader[0].record(scene.failure<bool>("r1", Reason::timed_out));
    CHECK(state(scene, Tier::overlord, "LeaderUnhealthy", "m1") == State::violated);
}

TEST_CASE("a standby may be a master that nobody has listed yet") {
    auto scene = healthy();
    scene.at(1s).shows_latch(Role::coordinator, {"m1"});
    scene.view().druid->knows_all_masters = false;
    CHECK(coordinator(scene, "NoStandby") == State::unknown);
    CHECK(!analysis::standbys(scene.facts(), Role::coordinator));
    CHECK(state(scene, Tier::overlord, "NoStandby") == State::holds);
}

TEST_CASE("an address that leads to several masters does not count as the only master") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.view().druid->masters.pop_back();
    const auto list = [&](const std::vector<std::string>& hosts) {
        cluster::Announcements all;
        for (const auto& host : hosts) {
            all.processes.push_back({.role = "COORDINATOR", .host = host, .plaintext_port = 8081});
        }
        scene.master("m1").cluster.record(scene.answer(std::move(all)));
    };
    list({"10.0.0.1"});
    CHECK(coordinator(scene, "NoStandby") == State::violated);
    CHECK(analysis::standbys(scene.facts(), Role::coordinator) == 0);
    list({"10.0.0.1", "10.0.0.2"});
    CHECK(coordinator(scene, "NoStandby") == State::unknown);
    CHECK(!analysis::standbys(scene.facts(), Role::coordinator));
    CHECK(judged(scene, Tier::agent, "TargetUnknown", "m1").text ==
          "m1:8081 can be watched only in part: Druid has the Coordinators 10.0.0.1:8081 and "
          "10.0.0.2:8081. Write the address of each in `coordinators`, or set `discovery`.");
    scene.view().druid->names_compared = false;
    CHECK(judged(scene, Tier::agent, "TargetUnknown", "m1").state != State::violated);
}

TEST_CASE("nothing is concluded from nodes whose names are not compared yet") {
    auto scene = healthy();
    scene.at(1s).denies("m1").fails_master("m2", Reason::refused);
    scene.view().druid->names_compared = false;
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::unknown);
    CHECK(state(scene, Tier::coordinator, "NoStandby") == State::unknown);
    scene.view().druid->names_compared = true;
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::violated);
}

TEST_CASE("two addresses that may lead to one process are not two leaders") {
    auto scene = healthy();
    scene.master("m2").may_be_another = true;
    for (int second = 1; second <= 4; ++second) scene.at(second * 1s).leads("m1").leads("m2");
    CHECK(state(scene, Tier::coordinator, "MultipleLeaders") == State::unknown);
    scene.master("m2").may_be_another = false;
    CHECK(state(scene, Tier::coordinator, "MultipleLeaders") == State::violated);
}

TEST_CASE("an address that begins to lead may lead to another master than before") {
    auto scene = healthy();
    scene.master("m1").was_announced = true;
    for (int second = 1; second <= 4; ++second) scene.at(second * 1s).leads("m1").leads("m2");
    CHECK(state(scene, Tier::coordinator, "MultipleLeaders") == State::unknown);
    scene.at(5s).tells("m2", Scene::properties()).leads("m1").leads("m2");
    CHECK(state(scene, Tier::coordinator, "MultipleLeaders") == State::violated);
}

TEST_CASE("a leader that masters name and nobody watches may lead") {
    auto scene = healthy();
    scene.at(1s).denies("m1").names_leader_at("m2", "http://m9:8081");
    const auto verdict = judged(scene, Tier::coordinator, "NoLeader");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.text.contains("http://m9:8081"));
    hangs_leader_word(scene, "m2");  // one late answer changes nothing
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::unknown);
    scene.at(2s).names_leader("m2", "m1");
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::violated);
}

TEST_CASE(
    "without ZooKeeper a master is asked for the leader before it is said that there is none") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    for (const auto* name : {"m1", "m2"}) {
        scene.denies(name);
        scene.master(name).role(Role::coordinator)->leader =
            cluster::ObservationHistory<cluster::NamedLeader>(10s, 2s);
    }
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::unknown);
    hangs_leader_word(scene, "m2");
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::violated);
}

TEST_CASE("a latch that was read through a member that stands alone was not read") {
    auto scene = healthy();
    scene.at(1s).says_state("zk1", state_of(cluster::ServerMode::standalone));
    scene.shows_latch(Role::coordinator, {});
    CHECK(coordinator(scene, "NoStandby") == State::unknown);
}

}  // namespace test_leaders
