#include "alerting/alert_inputs.hpp"
#include "alerting/lifecycle.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_evaluation {

using namespace druidwatch;
using namespace druidwatch::alerting;
using druidwatch::test::Scene;
using invariants::EvaluatedInvariant;
using invariants::State;

namespace {

AlertInput find(const std::vector<AlertInput>& all, Tier tier, const std::string& name,
                const std::string& node = {}) {
    for (const auto& one : all) {
        if (one.key.tier == tier && one.key.name == name &&
            one.key.node == (node.empty() ? "" : Scene::node(node)))
            return one;
    }
    FAIL("no judgement of " << name_of(tier) << " " << name << " " << node);
    return {};
}

Scene both_masters_killed() {
    Scene scene;
    scene.at(0s).all_is_well();
    scene.at(1s).fails_master("m1", Reason::refused).fails_master("m2", Reason::refused);
    return scene;
}

std::vector<AlertInput> evaluated(const Scene& scene,
                                  const std::vector<config::Override>& overrides = {}) {
    return make_alert_inputs("production", invariants::evaluate(scene.facts()), overrides);
}

}  // namespace

TEST_CASE("a fault of one node is not the cause of another node's fault") {
    const auto& lag = *invariants::find({Tier::metadata, "ReplicationLag"});
    const auto& broken = *invariants::find({Tier::metadata, "ReplicationBroken"});
    const auto on = [](const std::string& node) { return invariants::violated("", {}).of(node); };
    const std::vector<EvaluatedInvariant> all{{&broken, {on("pg2:5432")}},
                                              {&lag, {on("pg2:5432"), on("pg3:5432")}}};
    const auto causes = make_alert_inputs("production", all, {});
    REQUIRE(causes.size() == 3);
    CHECK(causes[1].cause == "metadata ReplicationBroken");
    CHECK(causes[2].cause.empty());
}

TEST_CASE("a lost host is the cause of what is missing with it, and of nothing else") {
    const auto& host = *invariants::find({Tier::zookeeper, "HostDown"});
    const auto& at_risk = *invariants::find({Tier::zookeeper, "QuorumAtRisk"});
    const auto& member = *invariants::find({Tier::zookeeper, "MemberDown"});
    const auto& broker = *invariants::find({Tier::broker, "NodeDown"});
    const auto down = [](const std::string& node) { return invariants::violated("", {}).of(node); };
    const std::vector<EvaluatedInvariant> evaluated{
        {&host, {down("druid2:2181")}},
        {&at_risk, {down("")}},
        {&member, {down("druid2:2181"), down("druid3:2181")}},
        {&broker, {down("druid4:8082")}}};
    std::vector<std::string> causes;
    for (const auto& input : make_alert_inputs("production", evaluated, {})) {
        causes.push_back(input.cause);
    }
    CHECK(causes ==
          std::vector<std::string>{"", "zookeeper HostDown", "zookeeper HostDown", "", ""});
}

TEST_CASE("`holds` is left out where there is no alert that it could end") {
    const auto& member = *invariants::find({Tier::zookeeper, "MemberDown"});
    const auto& master = *invariants::find({Tier::master, "NodeDown"});
    const std::vector<EvaluatedInvariant> evaluated{
        {&member, {invariants::holds().of("zk1:2181")}},
        {&master, {invariants::violated("", {}).of("m1:8081"), invariants::holds().of("m2:8081")}}};
    Lifecycle alerts;
    const auto nodes = [&] {
        std::vector<std::string> all;
        for (const auto& one : make_alert_inputs("production", evaluated, {}, &alerts)) {
            all.push_back(one.key.node);
        }
        return all;
    };
    CHECK(nodes() == std::vector<std::string>{"m1:8081"});
    alerts.step(make_alert_inputs("production", evaluated, {}, &alerts), {Monotonic{1s}, {}});
    CHECK(nodes() == std::vector<std::string>{"m1:8081", "m2:8081"});
}

TEST_CASE("a member that crashes again and again fires an alert within a minute") {
    Scene scene;
    scene.at(0s).all_is_well();
    Lifecycle lifecycle;
    const auto fires = [&] {
        return std::ranges::any_of(lifecycle.alerts(), [](const Alert& alert) {
            return alert.key.name == "MemberNotServing" && alert.state == AlertState::firing;
        });
    };
    auto when = 1s;
    for (; when < 60s && !fires(); ++when) {
        scene.at(when).again().says_state("zk1", test::leader_state(1));
        if (when.count() % 4 < 2) {
            scene.fails_session("zk3", Reason::refused).fails_ruok("zk3", Reason::refused);
            scene.fails_state("zk3", Reason::refused);
        } else {
            scene.fails_session("zk3", Reason::closed).says_imok("zk3");
            scene.says_state("zk3", test::state_of(cluster::ServerMode::not_serving));
        }
        lifecycle.step(evaluated(scene), scene.instant());
    }
    CHECK(fires());
    CHECK(when > 20s);
}

TEST_CASE("a login that waits for its next try does not count as an answer of the cluster") {
    Scene scene;
    scene.at(1s);
    for (const auto* zk : {"zk1", "zk2", "zk3"})
        scene.fails_session(zk, Reason::timed_out).fails_session(zk, Reason::timed_out);
    scene.took(0ms).fails_endpoint(Reason::authentication);  // as `report_again` does it
    for (const auto& input : evaluated(scene)) {
        CAPTURE(input.key.tier, input.key.name);
        CHECK((input.state == State::violated) == (input.key.name == "Unreachable"));
    }
}

TEST_CASE("QuorumLost needs an answer of any node after the quorum was lost") {
    Scene scene;
    scene.at(0s).all_is_well().at(1s);
    for (const auto* zk : {"zk1", "zk2", "zk3"})
        scene.fails_session(zk, Reason::timed_out).fails_session(zk, Reason::timed_out);
    const auto lost = [&] { return find(evaluated(scene), Tier::zookeeper, "QuorumLost").state; };
    CHECK(lost() == State::unknown);
    scene.at(2s).denies_both("m2");
    CHECK(lost() == State::violated);
}

TEST_CASE("an override changes only the alerts that it matches") {
    const config::Override shorter{
        .alert = "DruidHaNodeDown", .match = {{"tier", "master"}}, .severity = "info", .hold = 0ms};
    const auto all = evaluated(both_masters_killed(), {shorter});
    CHECK(find(all, Tier::master, "NodeDown", "m1").hold == 0ms);
    CHECK(find(all, Tier::master, "NodeDown", "m1").severity == invariants::Severity::info);
    CHECK(find(all, Tier::broker, "NodeDown", "b1").hold == 10s);
    const config::Override elsewhere{
        .alert = "DruidHaNodeDown", .match = {{"druid_cluster", "staging"}}, .hold = 0ms};
    CHECK(
        find(evaluated(both_masters_killed(), {elsewhere}), Tier::master, "NodeDown", "m1").hold ==
        10s);
}

TEST_CASE("a violation that a peer disputes pages later, but it does page") {
    auto verdict = invariants::violated("", {}).after(15s);
    std::vector<config::Override> overrides;
    const auto fires_after = [&](seconds dispute_ends) {
        auto inputs = make_alert_inputs(
            "production", {{invariants::find({Tier::broker, "NoneServing"}), {verdict}}},
            overrides);
        Lifecycle alerts;
        auto time = 0s;
        for (; time < 5min; ++time) {
            inputs.front().peers.state = time < dispute_ends ? State::holds : State::violated;
            alerts.step(inputs, Instant() + time);
            if (alerts.pending().empty()) break;
        }
        return time;
    };
    CHECK(fires_after(1h) == 15s);
    verdict.if_disputed = {.hold = 1min};
    CHECK(fires_after(1h) == 1min);
    CHECK(fires_after(20s) == 20s);
    verdict.if_disputed.stays = true;
    CHECK(fires_after(20s) == 1min);
    CHECK(fires_after(10s) == 15s);  // the peer only noticed the fault later
    overrides = {{.alert = "DruidHaNoneServing", .hold = 5s}};
    CHECK(fires_after(1h) == 5s);
}

TEST_CASE("rows share their verdicts only if these are the same") {
    Scene scene;
    scene.at(0s).all_is_well();
    const auto rows = invariants::evaluate(scene.facts());
    const auto verdicts_of = [&](invariants::InvariantId id) {
        const auto row =
            std::ranges::find(rows, invariants::find(id), &EvaluatedInvariant::invariant);
        REQUIRE(row != rows.end());
        return row->verdicts.begin();
    };
    CHECK(verdicts_of({Tier::master, "NoneServing"}) == verdicts_of({Tier::broker, "NoneServing"}));
    CHECK(verdicts_of({Tier::master, "NodeDown"})->node == Scene::node("m1"));
    CHECK(verdicts_of({Tier::broker, "NodeDown"})->node == Scene::node("b1"));
}

}  // namespace test_evaluation
