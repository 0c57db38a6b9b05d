// Who is blamed when users get no answer, and what shows that only the agent is blind.
#include "agent/invariants/judged.hpp"
#include "invariants/liveness.hpp"
#include "invariants/standbys.hpp"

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

void fail_brokers(Scene& scene, Reason reason) {
    scene.fails_broker("b1", reason).fails_broker("b2", reason);
}

void fail_leader_question(Scene& scene, const std::string& master, Reason reason) {
    scene.master(master)
        .role(Role::coordinator)
        ->leader.record(scene.failure<cluster::NamedLeader>(master, reason));
}

}  // namespace

TEST_CASE("silent Brokers are an outage if their hosts have accepted connections") {
    auto scene = without_entry_points();
    fail_brokers(scene.at(1s), Reason::timed_out);
    CHECK(state(scene.hangs("b1"), Tier::broker, "NoneServing") == State::unknown);
    CHECK(state(scene.hangs("b2"), Tier::broker, "NoneServing") == State::violated);
    CHECK(judged(scene, Tier::broker, "NoneServing").hold == invariants::hang_hold);
    fail_brokers(scene.at(2s), Reason::timed_out);  // their backlogs are full
    CHECK(state(scene, Tier::broker, "NoneServing") == State::violated);
    SECTION("unless a peer reaches one") {
        scene.broker("b1").peer_observation =
            cluster::PeerObservation{"watch2:19105", scene.instant(), scene.now()};
    }
    SECTION("but not in a later silence") {
        fail_brokers(scene.broker_serves("b1"), Reason::timed_out);
    }
    CHECK(state(scene, Tier::broker, "NoneServing") == State::unknown);
}

TEST_CASE("an entry point that fails is a witness of silent Brokers, and is not blamed") {
    auto scene = healthy();
    fail_brokers(scene.at(1s), Reason::timed_out);
    if (GENERATE(true, false)) {
        scene.fails_balancer(Reason::unavailable);
    } else {
        scene.checks_router("r1").fails_query_through("r1", Reason::timed_out);
    }
    CHECK(state(scene, Tier::broker, "NoneServing") == State::violated);
    CHECK(state(scene, Tier::balancer, "Down") != State::violated);
    CHECK(state(scene, Tier::router, "NoBrokerRoute") != State::violated);
}

TEST_CASE("a query through an entry point refutes the outage, if it is newer than the failures") {
    auto scene = healthy();
    scene.at(1s);
    if (GENERATE(true, false)) {
        fail_brokers(scene, Reason::refused);
    } else {
        scene.hangs("b1").hangs("b2");
    }
    CHECK(state(scene, Tier::broker, "NoneServing") == State::violated);
    scene.at(2s).passes_query(GENERATE("lb", "r1"));
    CHECK(state(scene, Tier::broker, "NoneServing") == State::holds);
    CHECK(judged(scene, Tier::broker, "NoRedundancy").text.contains("are answered, but"));
}

TEST_CASE("the outage waits for the next query if a Router has a Broker that is not watched") {
    auto scene = healthy();
    const auto waits = [&] {
        REQUIRE(state(scene, Tier::broker, "NoneServing") == State::violated);
        return judged(scene, Tier::broker, "NoneServing").hold == invariants::hang_hold;
    };
    fail_brokers(scene.at(1s), Reason::refused);
    scene.router_knows("r1", {{"druid/broker", {"b1:8082", "b2:8082"}}});
    CHECK(!waits());
    scene.router_knows("r1", {{"druid/broker", {"b3:8082"}}});
    CHECK(waits());
    scene.fails_query_through("r1", Reason::timed_out);
    CHECK(waits());
    scene.fails_query_through("r1", Reason::unavailable);
    CHECK(!waits());
}

TEST_CASE("a balancer that refuses is down, also if nothing is known of the Brokers") {
    auto scene = healthy();
    scene.view().druid->routers.clear();
    fail_brokers(scene.at(1s), Reason::timed_out);
    CHECK(state(scene.fails_balancer(Reason::timed_out), Tier::balancer, "Down") == State::unknown);
    CHECK(state(scene.fails_balancer(Reason::refused), Tier::balancer, "Down") == State::violated);
    CHECK(state(scene, Tier::broker, "NoneServing") == State::unknown);
}

TEST_CASE("a failed query is the fault of its entry point only if no Broker explains it") {
    auto scene = healthy();
    scene.at(1s)
        .again()
        .fails_query_through("lb", Reason::timed_out)
        .fails_query_through("r1", Reason::timed_out);
    CHECK(state(scene, Tier::balancer, "Down") == State::violated);
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == State::violated);
    scene.hangs("b2");
    CHECK(state(scene, Tier::balancer, "Down") == State::unknown);
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == State::unknown);
    // The Broker stays announced, so the Router goes on using it.
    scene.at(1min).again().view().druid->balancers.clear();
    CHECK(
        judged(scene, Tier::router, "NoBrokerRoute").text.contains("Broker b2:8082, which hangs"));
    CHECK(state(scene, Tier::router, "NoneServing") == State::unknown);
}

TEST_CASE("an old list of the Coordinator does not show that a hanging Broker stays announced") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    const auto list = announcements_of({"b1", "b2"}, "m1");
    scene.at(1s).again().fails_query_through("r1", Reason::timed_out).hangs("b2");
    const auto old_list = scene.answer(list);
    auto old_query = *scene.router("r1").query.newest();
    scene.at(1min).again().master("m1").cluster.record(old_list);
    old_query.answered = scene.instant();
    scene.router("r1").query.record(old_query);
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == State::unknown);
    SECTION("a new list does") { scene.master("m1").cluster.record(scene.answer(list)); }
    SECTION("a new query that hangs does") { scene.fails_query_through("r1", Reason::timed_out); }
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == State::violated);
}

TEST_CASE("a new list shows that a hanging Broker stays announced only if it has this Broker") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.broker("b2").was_announced = true;
    scene.at(1s).again().fails_query_through("r1", Reason::timed_out).hangs("b2");
    auto& lists = scene.at(1min).again().master("m1").cluster;
    lists.record(scene.answer(announcements_of({"b1", "b2"}, "m1")));
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == State::violated);
    lists.record(scene.answer(announcements_of({"b1"}, "m1")));
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == State::unknown);
}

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

TEST_CASE("the page for a Router that has started again ends only with an answered query") {
    auto scene = healthy();
    scene.view().druid->balancers.clear();
    scene.at(1s).fails_router("r1", Reason::refused).fails_query_through("r1", Reason::refused);
    scene.at(2s).router("r1").healthy.record(scene.answer(true));
    CHECK(state(scene, Tier::router, "NoneServing") == State::unknown);
    CHECK_FALSE(judged(scene, Tier::router, "NoneServing").ends_alert);
    CHECK(state(scene.passes_query("r1"), Tier::router, "NoneServing") == State::holds);
}

TEST_CASE("masters that hang are an outage, unless a Router reaches the leader") {
    auto scene = healthy();
    scene.at(1s).hangs("m1").hangs("m2");
    CHECK(state(scene, Tier::master, "NoneServing") == State::violated);
    scene.at(2s).routes_to_leader("r1", Role::overlord, true);
    CHECK(state(scene, Tier::master, "NoneServing") == State::holds);
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::holds);
}

TEST_CASE("silent masters page if only a load balancer answers") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.view().druid->routers.clear();
    scene.at(1s).fails_master("m1", Reason::timed_out).fails_master("m2", Reason::timed_out);
    scene.view().druid->brokers.clear();
    CHECK(state(scene, Tier::master, "NoneServing") == State::violated);
    scene.view().druid->balancers.clear();
    CHECK(state(scene, Tier::master, "NoneServing") == State::unknown);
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
    scene.fails_route("r1", Role::overlord, Reason::timed_out);
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::violated);
    scene.view().same_hosts = {{"b1", "m1"}, {"b2", "m2"}};
    CHECK(state(scene, Tier::master, "NoneServing") == State::violated);
}

TEST_CASE("a name without an address is an outage only if the name server says so") {
    auto scene = on_kubernetes();
    auto& druid = *scene.view().druid;
    const bool is_certain = GENERATE(true, false);
    for (const auto tier : {Tier::coordinator, Tier::overlord, Tier::broker, Tier::router})
        druid.unresolved.push_back({tier, "pods:8088", "an error", is_certain});
    const auto expected = is_certain ? State::violated : State::unknown;
    CHECK(state(scene, Tier::router, "NoneServing") == expected);
    druid.brokers.clear();
    druid.masters.clear();
    CHECK(state(scene, Tier::master, "NoneServing") == expected);
    CHECK(state(scene, Tier::broker, "NoneServing") == expected);
    CHECK(judged(scene, Tier::broker, "NoneServing").text.contains("pods:8088"));
    CHECK(judged(scene, Tier::overlord, "NoLeader").text.contains("pods:8088"));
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
    const auto spare = [&] {
        return invariants::standbys(scene.view(), Role::coordinator, scene.now());
    };
    CHECK(spare() == 1);
    SECTION("with an error") { fail_leader_question(scene.at(1s), "m2", Reason::unavailable); }
    SECTION("for longer than one timeout") {
        fail_leader_question(scene.at(1s), "m2", Reason::timed_out);
        CHECK(!spare().has_value());
        scene.at(12s).again();
    }
    CHECK(spare() == 0);
    CHECK(state(scene, Tier::coordinator, "NoStandby") == State::violated);
    CHECK(state(scene, Tier::coordinator, "StandbyNotCandidate", "m2") == State::violated);

    fail_leader_question(scene.denies("m1"), "m1", Reason::unavailable);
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

TEST_CASE("Overlords that win the latch and never lead fail to start") {
    auto scene = healthy();
    scene.at(1s).denies("m1", Role::overlord);
    for (int turn = 1; turn <= 4; ++turn) {
        scene.at(turn * 2s).again().shows_latch(Role::overlord, {turn % 2 == 1 ? "m2" : "m1"});
        CHECK(judged(scene, Tier::overlord, "NoLeader").text.contains("fail to start") ==
              (turn >= 3));
    }
    CHECK(judged(scene, Tier::overlord, "LeaderFlapping")
              .text.starts_with(
                  "Within 10 min, the first entry in the latch changed 4 times. Overlords win"));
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

TEST_CASE("a Coordinator without any rule does not do its work") {
    auto scene = healthy();
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m1") == State::holds);
    scene.at(1s).master("m1").rules.record(scene.answer(cluster::Rules()));
    CHECK(state(scene, Tier::coordinator, "LeaderNotInitialized", "m1") == State::violated);
}

TEST_CASE("a silent address of Routers is an outage if no Router is announced") {
    auto scene = healthy();
    scene.view().druid->balancers.clear();
    scene.at(1s).fails_router("r1", Reason::timed_out).router("r1").node = "service:8888";
    auto listed = announcements_of({"m1", "m2", "b1", "b2"}, "zk1");
    const bool has_router = GENERATE(true, false);
    if (has_router)
        listed.processes.push_back({.role = "ROUTER", .host = "r1", .plaintext_port = 8888});
    scene.view().zookeeper->record_announcements(scene.answer(listed));
    CHECK(state(scene, Tier::router, "NoneServing") ==
          (has_router ? State::unknown : State::violated));
}

TEST_CASE(
    "a member that has restarted ends a lost quorum only after it was asked for its ensemble") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2", "zk3"})
        scene.at(1s).fails_session(member, Reason::refused).fails_ruok(member, Reason::refused);
    scene.at(2s).says_imok("zk1").grants_session("zk1");
    CHECK(state(scene, Tier::zookeeper, "QuorumLost") == State::unknown);
    scene.says_membership("zk1", membership_of(1, 3));
    CHECK(state(scene, Tier::zookeeper, "QuorumLost") == State::holds);
}

TEST_CASE("a silent Broker explains one failed query through a Router, but not each") {
    auto scene = healthy();
    scene.view().druid->balancers.clear();
    scene.at(1s)
        .checks_router("r1")
        .fails_broker("b2", Reason::timed_out)
        .fails_query_through("r1", Reason::unavailable);
    CHECK(state(scene, Tier::router, "NoneServing") == State::unknown);
    scene.at(2s).fails_query_through("r1", Reason::unavailable);
    CHECK(state(scene, Tier::router, "NoneServing") == State::violated);
}

TEST_CASE("a silent leader is an outage if its standby waits for the election") {
    auto scene = on_kubernetes();
    scene.at(1s).fails_master("m1", Reason::timed_out).denies_both("m2");
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::unknown);
    fail_leader_question(scene.at(2s), "m2", Reason::timed_out);
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::violated);
    scene.master("m1").peer_observation =
        cluster::PeerObservation{"watch2:19105", scene.instant(), scene.now()};
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::unknown);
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

TEST_CASE("a leader that is not watched is an outage if no Router reaches it") {
    auto scene = healthy();
    scene.view().druid->masters.pop_front();
    CHECK(state(scene.at(1s), Tier::overlord, "NoLeader") != State::violated);
    scene.at(2s).fails_route("r1", Role::overlord, Reason::timed_out);
    CHECK(state(scene, Tier::overlord, "NoLeader") == State::violated);
    CHECK(state(scene, Tier::coordinator, "NoLeader") != State::violated);
}

}  // namespace test_outages
