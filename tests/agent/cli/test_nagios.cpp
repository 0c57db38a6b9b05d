#include "alerting/runbooks.hpp"
#include "cli/nagios.hpp"
#include "support/catch.hpp"

namespace test_nagios {

using namespace druidwatch;
using invariants::State;

namespace {

/// A snapshot of one cluster in which the named row of the catalog is in the given state.
watch::Snapshot with(Tier tier, std::string_view name, State state) {
    watch::Snapshot snapshot;
    watch::ClusterSnapshot cluster{
        .headroom = {{Tier::zookeeper, 1}, {Tier::broker, std::nullopt}},
        .health = {.is_healthy = true, .sentence = "production is healthy."}};
    cluster.view.name = "production";
    invariants::Verdict verdict{.state = state, .text = "What is so."};
    if (state == State::violated) verdict.evidence = {{"zk1:2181", "a | b=1", {}}};
    cluster.evaluated = {{{invariants::find({tier, name}), {verdict}}}};
    snapshot.clusters.push_back(std::move(cluster));
    return snapshot;
}

}  // namespace

TEST_CASE("without faults the status is OK, with the headroom as performance data") {
    const auto result = cli::nagios_result(with(Tier::zookeeper, "QuorumLost", State::holds));
    CHECK(result.status == 0);
    CHECK(result.text ==
          "DRUID OK - production is healthy. | 'production_zookeeper_headroom'=1;1:;0: "
          "'production_broker_headroom'=U;1:;0:\n");
}

TEST_CASE("a fault sets the status by its severity, and is printed with its evidence") {
    // A | in an answer would begin performance data.
    const auto critical = cli::nagios_result(with(Tier::zookeeper, "QuorumLost", State::violated));
    CHECK(critical.status == 2);
    const std::string step(alerting::first_step({.key = {"", Tier::zookeeper, "QuorumLost", ""}}));
    CHECK(critical.text.ends_with(
        "\ncritical: DruidHaQuorumLost (zookeeper): What is so.\n  First: " + step +
        " All steps: "
        "druidwatch runbook zookeeper/QuorumLost\n  zk1:2181: a / b=1\n"));
    CHECK(cli::nagios_result(with(Tier::broker, "NodeDown", State::violated)).status == 1);
    CHECK(cli::nagios_result(with(Tier::overlord, "FailedOver", State::violated)).status == 0);
}

TEST_CASE("an answer that proves several faults is printed once") {
    auto snapshot = with(Tier::zookeeper, "QuorumLost", State::violated);
    const auto other = with(Tier::broker, "NodeDown", State::violated);
    snapshot.clusters.push_back(other.clusters[0]);
    const auto text = cli::nagios_result(snapshot).text;
    CHECK(text.contains("a / b=1\nwarning: DruidHaNodeDown (production, broker): What is so.\n"));
    CHECK(text.ends_with("runbook broker/NodeDown\n"));
}

TEST_CASE("the worst fault comes first, and the first line gives it no age") {
    auto snapshot = with(Tier::broker, "NodeDown", State::violated);
    auto other = with(Tier::zookeeper, "QuorumLost", State::violated).clusters[0];
    other.health = {.sentence = "eu has no quorum, for 4.0 s.", .fault_age = ", for 4.0 s"};
    snapshot.clusters.push_back(other);
    const auto text = cli::nagios_result(snapshot).text;
    CHECK(text.contains("eu has no quorum. |"));
    CHECK(text.find("\ncritical") == text.find('\n'));
}

TEST_CASE("an override changes the severity, and `none` turns the check off") {
    const auto status_by = [](const std::string& severity, State state = State::violated) {
        auto snapshot = with(Tier::broker, "NodeDown", state);
        config::Config config;
        config.alerting.overrides = {{.alert = "DruidHaNodeDown", .severity = severity}};
        snapshot.config = std::make_shared<const config::Config>(std::move(config));
        return cli::nagios_result(snapshot).status;
    };
    CHECK(status_by("critical") == 2);
    CHECK(status_by("info") == 0);
    CHECK(status_by("none") == 0);
    CHECK(status_by("none", State::unknown) == 0);
    CHECK(status_by("info", State::unknown) == 3);
}

TEST_CASE("a fault in maintenance is printed, but does not change the status") {
    auto snapshot = with(Tier::broker, "NodeDown", State::violated);
    snapshot.taken.wall = WallTime{} + 90min;
    config::Config config;
    config.alerting.maintenance = {{{{"tier", "broker"}}, WallTime{} + 1h, WallTime{} + 2h}};
    snapshot.config = std::make_shared<const config::Config>(std::move(config));
    const auto result = cli::nagios_result(snapshot);
    CHECK(result.status == 0);
    CHECK(result.text.contains("in maintenance: DruidHaNodeDown (broker): What is so.\n"));
    snapshot.taken.wall += 1h;
    CHECK(cli::nagios_result(snapshot).status == 1);
}

TEST_CASE("the first line says why the check was not possible") {
    const auto result = cli::nagios_unknown({"a.yml:1:1: one", "a.yml:2:1: two"});
    CHECK(result.status == 3);
    CHECK(result.text == "DRUID UNKNOWN - a.yml:1:1: one\na.yml:2:1: two\n");
}

TEST_CASE("if no node of a cluster answers, the status is UNKNOWN") {
    const auto result = cli::nagios_result(with(Tier::cluster, "Unreachable", State::violated));
    CHECK(result.status == 3);
    CHECK(result.text.starts_with(
        "DRUID UNKNOWN - Not everything could be checked: What is so. production is healthy. |"));
    CHECK(result.text.ends_with("unknown: What is so.\n  zk1:2181: a / b=1\n"));
}

TEST_CASE("if something could not be checked, the status is UNKNOWN") {
    const auto result = cli::nagios_result(with(Tier::zookeeper, "QuorumLost", State::unknown));
    CHECK(result.status == 3);
    CHECK(result.text.starts_with(
        "DRUID UNKNOWN - Not everything could be checked: What is so. production is healthy. |"));
    CHECK(result.text.ends_with("unknown: What is so.\n"));
}

TEST_CASE("the first line does not repeat what the sentence says") {
    auto snapshot = with(Tier::master, "NoneServing", State::unknown);
    auto cluster = snapshot.clusters.front();
    cluster.health = {.sentence = "production may have an outage. What is so."};
    snapshot.clusters = {cluster};
    CHECK(cli::nagios_result(snapshot).text.starts_with(
        "DRUID UNKNOWN - production may have an outage. What is so. |"));
}

TEST_CASE("what a fault explains is not listed as unknown") {
    auto snapshot = with(Tier::master, "NoneServing", State::violated);
    auto cluster = snapshot.clusters.front();
    auto rows = cluster.evaluated.rows();
    rows.push_back({invariants::find({Tier::overlord, "NoStandby"}),
                    {{.text = "Explained.", .explained_by = rows.front().invariant}}});
    rows.push_back({invariants::find({Tier::broker, "QueryFails"}), {{.text = "Another reason."}}});
    cluster.evaluated = rows;
    snapshot.clusters = {cluster};
    const auto text = cli::nagios_result(snapshot).text;
    CHECK(text.contains("unknown: Another reason."));
    CHECK_FALSE(text.contains("Explained."));
}

}  // namespace test_nagios
