// Who is blamed when users get no answer, and what shows that only the agent is blind.
#include "agent/invariants/judged.hpp"
#include "analysis/node_status.hpp"
#include "analysis/standbys.hpp"

namespace test_outages {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::Role;
using invariants::State;

namespace {

Scene without_entry_points() {
    auto scene = healthy();
    scene.view().druid->balancers.clear();
    scene.view().druid->routers.clear();
    return scene;
}

Scene on_kubernetes() {
    auto scene = without_entry_points();
    scene.view().zookeeper.reset();
    auto properties = Scene::properties();
    properties.discovery = "k8s";
    scene.tells("m1", properties).tells("m2", properties);
    return scene;
}

void fail_leader_check(Scene& scene, const std::string& master, Reason reason) {
    scene.master(master)
        .role(Role::coordinator)
        ->leader.record(scene.failure<cluster::NamedLeader>(master, reason));
}

}  // namespace

TEST_CASE("a Router that knows no Broker is blamed, and not the Brokers") {
    auto scene = healthy();
    scene.view().druid->balancers.clear();
    const std::string service = GENERATE("druid/broker", "misspelt");
    scene.router_knows("r1", {{service, {}}});
    CHECK(judged(scene, Tier::router, "NoBrokerRoute").text ==
          "Router r1:8888 knows no Broker of " + service + ", although Brokers serve.");
    CHECK(state(scene, Tier::router, "NoneServing") == State::holds);  // it uses its last Broker
    scene.fails_query_through("r1", Reason::unavailable);
    CHECK(state(scene, Tier::router, "NoneServing") == State::violated);
    CHECK(state(scene, Tier::broker, "NoneServing") == State::holds);
}

TEST_CASE("a Router that refuses the login is unknown, and its alert can end") {
    auto scene = healthy();
    scene.view().druid->balancers.clear();
    scene.fails_query_through("r1", Reason::authentication);
    for (const auto role : cluster::both_roles)
        scene.fails_route("r1", role, Reason::authentication);
    CHECK(judged(scene, Tier::router, "NoLeaderRoute").text.contains("authentication"));
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == State::unknown);
    CHECK(state(scene, Tier::router, "NoneServing") == State::unknown);
    CHECK(judged(scene, Tier::router, "NoneServing").ends_alert);
    CHECK(state(scene, Tier::agent, "TargetUnknown", "r1") == State::violated);
}

TEST_CASE(
    "without ZooKeeper, a Router or a process on their hosts is a witness of silent masters") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.at(1s)
        .fails_master("m1", Reason::timed_out)
        .fails_master("m2", Reason::timed_out)
        .again();
    for (auto& routed : scene.router("r1").routed_leader) routed = {};
    CHECK(state(scene, Tier::master, "NoneServing") == State::unknown);
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::unknown);
    scene.at(12s).again().fails_route("r1", Role::overlord, Reason::timed_out);
    CHECK_FALSE(judged(scene, Tier::overlord, "NoLeader").lacks_witness);
    CHECK(judged(scene, Tier::master, "NoneServing").lacks_witness);
    scene.view().same_hosts = {{"b1", "m1"}, {"b2", "m2"}};
    CHECK(judged(scene, Tier::master, "NoneServing")
              .text.ends_with("another process on its host does."));
}

TEST_CASE("an empty tree in ZooKeeper is an outage only if Druid has used it") {
    auto scene = without_entry_points();
    scene.view().druid->masters.clear();
    const auto with = [&](cluster::Announcements all) {
        all.read_through = "zk1:2181";
        scene.view().zookeeper->record_announcements(scene.answer(std::move(all)));
        return state(scene, Tier::master, "NoneServing");
    };
    CHECK(with({}) == State::unknown);
    CHECK(with({.has_folders = true}) == State::violated);
    CHECK(with({.has_folders = true, .unreadable = "not JSON"}) == State::unknown);
}

TEST_CASE("a standby whose /leader fails is no spare") {
    auto scene = on_kubernetes();
    const auto spare = [&] { return analysis::standbys(scene.facts(), Role::coordinator); };
    CHECK(spare() == 1);
    SECTION("with an error") { fail_leader_check(scene.at(1s), "m2", Reason::unavailable); }
    SECTION("for longer than one timeout") {
        fail_leader_check(scene.at(1s), "m2", Reason::timed_out);
        CHECK(!spare().has_value());
        scene.at(12s).again();
    }
    CHECK(spare() == 0);
    CHECK(state(scene, Tier::coordinator, "NoStandby") == State::violated);
    CHECK(state(scene, Tier::coordinator, "StandbyNotCandidate", "m2") == State::violated);

    fail_leader_check(scene.denies("m1"), "m1", Reason::unavailable);
    CHECK(judged(scene, Tier::coordinator, "NoLeader").text ==
          "No Coordinator has led since m1:8081 stopped leading. The masters can't reach the API "
          "server of Kubernetes, where they elect it.");
}

TEST_CASE(
    "on Kubernetes, a silent leader is down when it has lost the lock, and false if it returns") {
    auto scene = on_kubernetes();
    scene.at(1s).hangs("m1");
    CHECK(state(scene, Tier::master, "NodeDown", "m1") == State::unknown);
    scene.at(2s).leads("m2");
    CHECK(state(scene, Tier::master, "NodeDown", "m1") == State::violated);
    scene.at(3s).names_leader("m2", "m2").leads("m1").at(3100ms).leads("m2");
    const auto text = judged(scene, Tier::coordinator, "MultipleLeaders").text;
    CHECK(text.ends_with("they lead. m1:8081 is the false leader: the lock names http://m2:8081."));
}

TEST_CASE("FailedOver does not call a false leader the leader") {
    auto scene = healthy();
    scene.at(1s).denies("m1").at(2s).leads("m2").at(3s).shows_latch(Role::coordinator, {"m1"});
    CHECK(judged(scene, Tier::coordinator, "FailedOver").text.contains("may be a false leader"));
    scene.shows_latch(Role::coordinator, {"m2", "m1"});
    CHECK(
        judged(scene, Tier::coordinator, "FailedOver").text.starts_with("m2:8081 is the leading"));
}

TEST_CASE("databases that are all silent for a minute are an outage") {
    auto scene = healthy();
    const auto fall_silent = [&](milliseconds at) {
        scene.at(at)
            .fails_database("pg1", Reason::timed_out)
            .fails_database("pg2", Reason::timed_out)
            .fails_endpoint(Reason::timed_out);
    };
    fall_silent(1s);
    fall_silent(59s);
    CHECK(state(scene, Tier::metadata, "NoPrimary") == State::unknown);
    fall_silent(62s);
    CHECK(state(scene, Tier::metadata, "NoPrimary") == State::violated);
    SECTION("unless a standby streams") { scene.is_standby("pg2"); }
    SECTION("unless Druid's address takes writes") {
        scene.view().metadata->endpoint->hosts.front().state.record(
            scene.answer(primary_state("pg1", 0x3000000, 1)));
    }
    CHECK(state(scene, Tier::metadata, "NoPrimary") == State::unknown);
}

TEST_CASE("a query that failed before the balancer took a Broker back is not its fault") {
    auto scene = healthy();
    for (const auto at : {500ms, 750ms, 1000ms}) scene.at(at).fails_balancer(Reason::unavailable);
    scene.at(1200ms).fails_query_through("lb", Reason::unavailable);
    CHECK(state(scene.at(2s).passes_balancer(), Tier::balancer, "Down") == State::unknown);
    CHECK(state(scene.at(3s).fails_query_through("lb", Reason::unavailable), Tier::balancer,
                "Down") == State::violated);
}

TEST_CASE("a balancer that fails queries is down, also if its readiness fails now and then") {
    auto scene = healthy();
    scene.at(750ms).passes_balancer().at(1s).fails_balancer(Reason::unavailable);
    scene.at(1200ms).fails_query_through("lb", Reason::unavailable);
    CHECK(state(scene.at(2s).passes_balancer(), Tier::balancer, "Down") == State::violated);
}

TEST_CASE("a balancer that keeps failing queries is down, also if its readiness often fails") {
    auto scene = healthy();
    for (const auto round : {0s, 1s}) {
        for (const auto at : {200ms, 400ms, 600ms})
            scene.at(round + at).fails_balancer(Reason::unavailable);
        scene.at(round + 800ms).fails_query_through("lb", Reason::unavailable);
        scene.at(round + 1s).passes_balancer();
    }
    CHECK(state(scene, Tier::balancer, "Down") == State::violated);
}

TEST_CASE("only a request from after a failover shows that a Router reaches no leader") {
    auto scene = healthy();
    scene.view().druid->masters.clear();
    auto announced = announcements_of({"m2"}, "zk1");
    announced.processes.front().role = "COORDINATOR";
    scene.view().zookeeper->record_announcements(scene.answer(std::move(announced)));
    scene.at(1s).fails_route("r1", Role::coordinator, Reason::timed_out);
    scene.at(1200ms).shows_latch(Role::coordinator, {"m2"});
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::unknown);
    scene.at(2s).fails_route("r1", Role::coordinator, Reason::timed_out);
    CHECK(state(scene, Tier::coordinator, "NoLeader") == State::violated);
}

TEST_CASE("a silent leader is an outage, unless a peer reaches it") {
    auto scene = on_kubernetes();
    scene.at(1s).fails_master("m1", Reason::timed_out).denies_both("m2");
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::unknown);
    scene.at(12s).fails_master("m1", Reason::timed_out).denies_both("m2");
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::violated);
    scene.master("m1").peer_observation =
        cluster::PeerObservation{"watch2:19105", scene.instant(), scene.now()};
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::unknown);
}

TEST_CASE("an expired certificate is the server's fault, and other refusals are the agent's") {
    const auto after = [](Reason reason) {
        auto scene = without_entry_points();
        for (const auto at : {1s, 60s}) {
            scene.at(at).again().fails_master("m1", reason).fails_master("m2", reason);
            scene.fails_broker("b1", reason).fails_broker("b2", reason);
        }
        return scene;
    };
    for (const auto tier : {Tier::master, Tier::broker}) {
        const auto expired = judged(after(Reason::expired), tier, "NoneServing");
        CHECK(expired.state == State::violated);
        CHECK(expired.text.ends_with("has an expired certificate."));
        for (const auto reason :
             {Reason::authentication, Reason::not_allowed, Reason::tls, Reason::too_large}) {
            CHECK(state(after(reason), tier, "NoneServing") == State::unknown);
            CHECK(state(after(reason), Tier::agent, "TargetUnknown", "m1") == State::violated);
        }
    }
}

TEST_CASE("a Router's old connection is no proof that masters with expired certificates work") {
    auto scene = healthy();
    const auto reason = GENERATE(Reason::expired, Reason::reset);
    scene.at(1s).fails_master("m1", reason).fails_master("m2", reason);
    scene.at(2s).routes_to_leader("r1", Role::coordinator, true);
    CHECK(state(scene, Tier::master, "NoneServing") ==
          (reason == Reason::expired ? State::violated : State::holds));
}

TEST_CASE("a list of workers above the agent's limit is no fault of the leader") {
    auto scene = healthy();
    scene.at(1s).fails_work("m1", Role::overlord, Reason::too_large);
    CHECK(state(scene, Tier::overlord, "LeaderNotInitialized", "m1") == State::unknown);
}

TEST_CASE("a fault explains why the rows behind it are unknown") {
    auto scene = without_entry_points();
    const auto unexplained = [&] {
        std::set<std::string> rows;
        for (const auto& [row, verdicts] : invariants::evaluate(scene.facts())) {
            for (const auto& one : verdicts) {
                if (one.state == State::unknown && !one.explained_by)
                    rows.insert(to_string(row->id));
            }
        }
        return rows;
    };
    SECTION("all masters are down") {
        scene.at(1s).fails_master("m1", Reason::refused).fails_master("m2", Reason::refused);
        CHECK(unexplained().empty());
    }
    SECTION("all masters are silent") {
        scene.at(1s).fails_master("m1", Reason::timed_out).fails_master("m2", Reason::timed_out);
        CHECK(unexplained() == std::set<std::string>{"master NoneServing"});
    }
    SECTION("one Broker is down, and the other one refuses the agent's queries") {
        scene.at(1s).fails_broker("b1", Reason::refused).fails_query("b2", Reason::not_allowed);
        CHECK(unexplained() == std::set<std::string>{"broker NoneServing", "broker NoRedundancy",
                                                     "broker QueryFails"});
    }
}

}  // namespace test_outages
