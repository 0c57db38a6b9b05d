#include "cluster/discovery/own_names.hpp"
#include "judged.hpp"
#include "support/scene.hpp"

namespace test_addresses {

using namespace druidwatch;
using namespace druidwatch::test;
using invariants::State;

TEST_CASE("masters on several hosts must not tell each other to come to localhost") {
    auto scene = healthy();
    CHECK(state(scene, Tier::master, "HostIsLocalhost") == State::holds);
    auto reported = Scene::properties();
    reported.host = GENERATE("localhost", "localhost.localdomain");
    scene.tells("m1", reported).tells("m2", reported);
    const auto verdict = judged(scene, Tier::master, "HostIsLocalhost");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.text.contains("m1:8081 and m2:8081"));
    CHECK(verdict.text.contains("druid.host"));
}

TEST_CASE("masters that announce localhost violate nothing else") {
    auto scene = healthy();
    auto reported = Scene::properties();
    reported.host = "localhost";
    scene.at(1s).again().tells("m1", reported).tells("m2", reported);
    const std::string url = "http://localhost:8081";
    for (const auto role : cluster::both_roles) {
        auto& latch = scene.view().zookeeper->latch_of(role);
        auto seen = *latch.history.last_answer()->answer;
        for (auto& contender : seen.contenders) contender.url = url;
        latch.record(scene.answer(std::move(seen)));
        scene.names_leader_at("m1", url, role).names_leader_at("m2", url, role);
        scene.answers_as_leader("m2", role,
                                {cluster::LeaderRequest::Status::redirected, url + "/path"});
    }
    test::learn_own_names(*scene.view().druid, scene.now());

    std::vector<std::string> violated;
    for (const auto& row : invariants::catalog()) {
        for (const auto& verdict : verdicts_of(row, scene)) {
            if (verdict.state == State::violated) violated.emplace_back(row.id.name);
        }
    }
    CHECK(violated == std::vector<std::string>{"HostIsLocalhost"});
}

TEST_CASE("on a single host localhost is right") {
    auto scene = healthy();
    auto reported = Scene::properties();
    reported.host = "localhost";
    scene.tells("m1", reported).tells("m2", reported);
    for (auto& master : scene.view().druid->masters) master.url = "http://server:8081";
    for (auto& broker : scene.view().druid->brokers) broker.url = "http://server:8082";
    CHECK(state(scene, Tier::master, "HostIsLocalhost") == State::holds);
}

TEST_CASE("localhost is also right if each process on the agent's host has a name of its own") {
    auto scene = healthy();
    auto& druid = *scene.view().druid;
    scene.view().zookeeper->record_announcements(scene.answer(cluster::Announcements{
        {{.role = "COORDINATOR", .host = "127.0.0.1", .plaintext_port = 8081}},
        Scene::node("zk1")}));
    for (auto& master : druid.masters) master.also = {"127.0.0.1:8081"};
    CHECK(state(scene, Tier::master, "HostIsLocalhost") == State::violated);
    for (auto& broker : druid.brokers) broker.also = {"127.0.0.1:8082"};
    CHECK(state(scene, Tier::master, "HostIsLocalhost") == State::holds);
}

TEST_CASE("localhost in the announcements of another host's ZooKeeper is reported, too") {
    auto scene = healthy();
    scene.view().druid->masters.clear();
    scene.view().druid->brokers.clear();
    scene.view().zookeeper->record_announcements(scene.answer(cluster::Announcements{
        {{.role = "COORDINATOR", .host = "localhost", .plaintext_port = 8081}},
        Scene::node("zk1")}));
    CHECK(judged(scene, Tier::master, "HostIsLocalhost")
              .text.contains("reach localhost:8081: druid.host"));
}

TEST_CASE("an address that leads to several nodes is reported as that") {
    auto scene = healthy();
    auto& aliases = scene.view().druid->aliases;
    aliases.push_back({{.node = "service:80", .url = "http://service:80"}, Tier::master, {}, {}});
    const auto verdict = judged(scene, Tier::agent, "AddressOfOthers");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.node == "service:80");
    CHECK(verdict.text.contains("is not a process of its own"));

    aliases.push_back({{.node = "service:81", .url = "http://service:81"}, Tier::master, {}, {}});
    CHECK(state(scene, Tier::agent, "AddressOfOthers") == State::holds);  // one for each master
    aliases.front().leads_to = {"m1:8081", "m2:8081"};
    CHECK(state(scene, Tier::agent, "AddressOfOthers") == State::violated);

    scene.view().zookeeper.reset();
    CHECK(state(scene, Tier::agent, "AddressOfOthers") == State::violated);
    scene.master("m1").configured = false;  // the agent found it through the Service
    CHECK(state(scene, Tier::agent, "AddressOfOthers") == State::holds);
}

TEST_CASE("whether an address leads to other nodes is unknown only while names are compared") {
    auto scene = healthy();
    scene.view().druid->brokers.front().may_be_another = true;
    const auto* row = invariants::find({Tier::agent, "AddressOfOthers"});
    CHECK(verdicts_of(*row, scene).empty());
    scene.view().druid->names_compared = false;
    CHECK(state(scene, Tier::agent, "AddressOfOthers") == State::unknown);
}

TEST_CASE("an address that leads, but redirects to the leader, leads to several processes") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.view().druid->masters.pop_back();
    const auto verdict = [&](const char* name, Tier tier = Tier::coordinator) {
        return state(scene, tier, name, tier == Tier::agent ? "m1" : "");
    };
    CHECK(verdict("NoStandby") == State::violated);
    scene.at(1s).redirects("m1", "m2");
    CHECK(verdict("NoStandby") == State::violated);  // it may have just been elected
    scene.at(11s).leads_both("m1").redirects("m1", "m2");
    CHECK(verdict("NoStandby") == State::violated);  // it may not lead any more
    scene.at(12s).leads_both("m1");
    CHECK(judged(scene, Tier::coordinator, "LeaderNotInitialized", "m1").state == State::unknown);
    CHECK(verdict("NoStandby") == State::unknown);
    CHECK(verdict("AddressOfOthers", Tier::agent) == State::violated);
}

TEST_CASE("a proxy that leads to the leader and to a standby in turns shows no outage") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.view().druid->masters.pop_back();
    auto& proxy = scene.master("m1");
    proxy.was_announced = false;
    const auto list = [&](const std::vector<std::string>& hosts) {
        cluster::Announcements all;
        for (const auto& host : hosts)
            all.processes.push_back({.role = "COORDINATOR", .host = host, .plaintext_port = 8081});
        proxy.cluster.record(scene.answer(all));
    };
    const auto no_leader = [&](Tier tier) { return state(scene, tier, "NoLeader"); };
    scene.at(1s).leads_both("m1");
    scene.at(2s).denies_both("m1");
    list({"10.0.0.1"});
    CHECK(no_leader(Tier::coordinator) == State::violated);  // Druid has no other Coordinator

    list({"10.0.0.1", "10.0.0.2"});
    CHECK(no_leader(Tier::coordinator) == State::unknown);
    CHECK(no_leader(Tier::overlord) == State::unknown);

    SECTION("an announced name leads to one process") { proxy.was_announced = true; }
    SECTION("the leader answers no more") { scene.at(61s).denies_both("m1"); }
    CHECK(no_leader(Tier::coordinator) == State::violated);
}

}  // namespace test_addresses
