#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/cluster_state.hpp"
#include "watch/druid_caller.hpp"

namespace test_cluster_state {

using namespace druidwatch;
using namespace druidwatch::watch;
using druidwatch::test::Scene;

namespace {

/// A watch whose view is a scene's, evaluated at the scene's time.
class Watched {
  public:
    Watched() : watch(test::small_cluster(), {}, {}, scene.instant()) {}

    bool evaluate() {
        const_cast<cluster::ClusterView&>(watch.view()) = scene.view();
        return watch.evaluate(scene.instant());
    }
    ClusterCounters counters() const { return watch.snapshot(scene.instant()).counters; }
    std::vector<std::string> firing() const {
        std::vector<std::string> names;
        for (const auto& alert : watch.alerts()) {
            if (alert.state == alerting::AlertState::firing)
                names.push_back(fmt::to_string(alert.key.tier) + " " + alert.key.name);
        }
        std::ranges::sort(names);
        return names;
    }

    Scene scene;
    ClusterState watch;
};

}  // namespace

TEST_CASE("a healthy cluster has no pending and no firing alert") {
    Watched watched;
    watched.scene.at(1s).all_is_well();
    watched.evaluate();
    CHECK(watched.watch.alerts().empty());
    CHECK(watch::may_send_blocking_requests(watched.watch.view(), watched.scene.now()));
}

TEST_CASE("if both masters are killed, each alert fires after its hold and names its cause") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    watched.evaluate();
    watched.scene.at(1s)
        .again()
        .fails_master("m1", Reason::refused)
        .fails_master("m2", Reason::refused);
    for (const auto role : cluster::both_roles)
        watched.scene.fails_route("r1", role, Reason::unavailable);
    CHECK(!watched.evaluate());
    CHECK(watched.watch.polls_fast(Tier::master, watched.scene.now()));
    watched.scene.at(6s).again();
    CHECK(watched.evaluate());
    CHECK(watched.firing() == std::vector<std::string>{"coordinator NoLeader", "master NoneServing",
                                                       "overlord NoLeader"});
    for (const auto& alert : watched.watch.alerts()) {
        if (alert.key.name == "NoLeader") CHECK(alert.probable_cause == "master NoneServing");
    }
}

TEST_CASE("questions that may block Druid are asked only if ZooKeeper has a proven quorum") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    watched.scene.at(1s);
    for (const auto* zk : {"zk2", "zk3"})
        watched.scene.fails_session(zk, Reason::refused)
            .fails_ruok(zk, Reason::refused)
            .fails_state(zk, Reason::refused);
    watched.evaluate();
    CHECK(!watch::may_send_blocking_requests(watched.watch.view(), watched.scene.now()));
}

TEST_CASE("without a `zookeeper` section, slow questions are asked at once") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    watched.scene.view().zookeeper.reset();
    watched.evaluate();
    CHECK(watch::may_send_blocking_requests(watched.watch.view(), watched.scene.now()));
}

TEST_CASE("a failover is counted once, with its duration") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    watched.scene.at(1ms).fails_master("m1", Reason::refused);
    watched.scene.at(7s).denies_both("m2");
    watched.scene.at(7s + 1ms).leads_both("m2");
    watched.evaluate();
    watched.evaluate();
    auto counters = watched.counters();
    CHECK(counters.leader_changes.at(Tier::coordinator) == 1);
    CHECK(counters.failover_duration.at(Tier::coordinator).sum == Approx(7.0).margin(0.01));
}

TEST_CASE("a failover is counted as soon as it is known that its leaders are two processes") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    watched.scene.at(1s).denies_both("m1").leads_both("m2");
    auto& druid = *watched.scene.view().druid;
    druid.names_compared = false;
    watched.evaluate();
    CHECK(watched.counters().leader_changes[Tier::coordinator] == 0);
    CHECK(watched.counters().failover_duration.contains(Tier::coordinator));
    druid.names_compared = true;
    watched.evaluate();
    CHECK(watched.counters().leader_changes[Tier::coordinator] == 1);
}

TEST_CASE("the counters of failovers begin with 0, for each role and for the metadata store") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    watched.evaluate();
    auto counters = watched.counters();
    REQUIRE(counters.failover_duration.contains(Tier::metadata));
    CHECK(counters.failover_duration.at(Tier::coordinator).total == 0);
    watched.scene.view().metadata->failovers.push_back(
        {.from = "pg1",
         .to = "pg2",
         .last_proof_of_old = watched.scene.instant(),
         .first_proof_of_new = watched.scene.at(3s).instant()});
    watched.evaluate();
    watched.evaluate();
    counters = watched.counters();
    CHECK(counters.leader_changes.at(Tier::metadata) == 1);
    CHECK(counters.failover_duration.at(Tier::metadata).sum == Approx(3.0).margin(0.01));
}

TEST_CASE("a view is complete when every question was asked, except the irregular ones") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    auto& druid = *watched.scene.view().druid;
    auto& router = druid.routers.front();
    router.healthy = {};
    router.routed_leader = {};
    for (auto& master : druid.masters) {
        master.duties = {};
        master.properties = {};
    }
    router.healthy.record({.answer = true});
    for (auto& master : druid.masters) {
        watched.evaluate();
        CHECK(!watched.watch.complete());
        master.properties.record({.answer = cluster::DruidProperties{}});
    }
    watched.evaluate();
    CHECK(watched.watch.complete());
}

TEST_CASE(
    "a changed hold counts from the next judgement on, also for a violation that lasts already") {
    Watched watched;
    watched.scene.at(0s).all_is_well();
    watched.evaluate();
    watched.scene.at(1s).again().fails_master("m2", Reason::refused);
    watched.evaluate();
    watched.scene.at(3s).again();
    CHECK(!watched.evaluate());
    watched.watch.use_settings(
        {.overrides = {{.alert = "DruidHaNodeDown", .hold = 1s},
                       {.alert = "DruidHaNoStandby", .severity = "critical", .hold = 1s}}});
    CHECK(watched.evaluate());
    CHECK(watched.firing() == std::vector<std::string>{"coordinator NoStandby", "master NodeDown",
                                                       "overlord NoStandby"});
}

TEST_CASE("if the description of a cluster changes, its alerts stay, with their start") {
    Watched before;
    before.scene.at(0s).all_is_well();
    before.evaluate();
    before.scene.at(1s).again().fails_master("m2", Reason::refused);
    before.evaluate();
    before.scene.at(20s).again();
    before.evaluate();
    REQUIRE(before.firing().size() == 3);
    const auto since = before.watch.alerts().front().violated_since;

    auto described = test::small_cluster();
    described.druid->brokers.pop_back();
    auto& after = before;
    after.watch.reconfigure(test::small_cluster(), described, {});
    after.watch.evaluate(before.scene.at(21s).instant());
    CHECK(after.firing().size() == 3);
    auto alerts = after.watch.alerts();
    // Only this one is new: a single Broker is left.
    CHECK(std::erase_if(alerts, [](const auto& one) { return one.key.name == "NoRedundancy"; }) ==
          1);
    for (const auto& alert : alerts) {
        CHECK(alert.state == alerting::AlertState::firing);
        CHECK(alert.violated_since <= since);
        CHECK(alert.is_violated());
    }
}

TEST_CASE("an alert ends if the new description does not have its node") {
    Watched before;
    before.scene.at(0s).all_is_well();
    before.evaluate();
    before.scene.at(1s).again().fails_broker("b2", Reason::refused);
    before.evaluate();
    before.scene.at(20s).again();
    before.evaluate();
    CHECK(before.firing() == std::vector<std::string>{"broker NoRedundancy", "broker NodeDown"});

    auto described = test::small_cluster();
    described.druid->brokers.pop_back();
    auto& after = before.watch;
    after.reconfigure(test::small_cluster(), described, {});
    CHECK(after.evaluate(before.scene.at(21s).instant()));
    for (const auto& alert : after.alerts()) {
        const bool of_the_node = alert.key.name == "NodeDown";
        CHECK((alert.state == alerting::AlertState::resolved) == of_the_node);
        CHECK((alert.basis == alerting::Basis::removed) == of_the_node);
    }
}

}  // namespace test_cluster_state
