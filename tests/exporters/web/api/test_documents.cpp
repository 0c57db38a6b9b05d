#include <boost/json/parse.hpp>

#include "exporters/web/api/documents.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"

namespace test_documents {

using namespace druidwatch;
using namespace druidwatch::exporters;
namespace json = boost::json;

namespace {

json::value cluster_of(std::string_view name, seconds until = 100s) {
    const auto document = clusters_document(test::story(name).until(until).snapshot());
    return json::parse(document).at("clusters").as_array().front();
}

json::array alerts_of(std::string_view name) {
    const auto document =
        alerts_document(test::story(name).until(100s).snapshot(), {.runbooks = "https://wiki"});
    return json::parse(document).at("alerts").as_array();
}

json::value find(const json::array& items, std::string_view key, std::string_view value) {
    for (const auto& item : items) {
        if (item.at(key) == json::value(json::string_view(value))) return item;
    }
    FAIL("none has " << key << " " << value);
    return {};
}

}  // namespace

TEST_CASE("a cluster is healthy, or not, or that is not known") {
    CHECK(cluster_of("healthy").at("stands") == true);
    CHECK(cluster_of("two-leaders").at("stands") == false);
    CHECK(cluster_of("quorum-lost").at("stands") == false);
    CHECK(cluster_of("starting").at("stands").is_null());
}

TEST_CASE("a cluster has its sentence, headroom and tiers of nodes") {
    const auto cluster = cluster_of("healthy");
    CHECK(cluster.at("name") == "production");
    CHECK(cluster.at("complete") == true);
    CHECK(cluster.at("sentence").as_string().starts_with("production is healthy."));
    CHECK(cluster.at("headroom").at("zookeeper") == 1);
    CHECK(cluster.at("headroom").at("cluster") == 0);

    const auto tier = find(cluster.at("tiers").as_array(), "tier", "metadata");
    CHECK(tier.at("headroom") == 1);
    const auto node = find(tier.at("nodes").as_array(), "node", "pg2:5432");
    CHECK(node.at("state") == "up");
    CHECK(node.at("note") == "standby · lag 0 s");
    CHECK(node.at("lag_seconds") == 0.0);
    CHECK(node.at("lag_bytes") == 0);
    CHECK(node.at("last_answer_at") == "2026-11-24T00:01:40.000Z");
}

TEST_CASE("headroom that is not known is null") {
    const auto cluster = cluster_of("unreachable");
    CHECK(cluster.at("headroom").at("broker").is_null());
    CHECK(cluster.at("headroom").at("cluster").is_null());
    CHECK(find(cluster.at("tiers").as_array(), "tier", "broker").at("headroom").is_null());
}

TEST_CASE("the document has every verdict with its text and evidence") {
    const auto invariants = cluster_of("two-leaders").at("invariants").as_array();
    const auto verdict = find(invariants, "state", "violated");
    CHECK(verdict.at("name") == "MultipleLeaders");
    CHECK(verdict.at("tier") == "overlord");
    CHECK(verdict.at("evidence").as_array().size() >= 3);
    CHECK(verdict.at("evidence").as_array().front().at("who") == "m1:8081");
}

TEST_CASE("an alert has its severity, start, evidence, runbook and silence") {
    const auto alert = find(alerts_of("two-leaders"), "alert", "DruidHaMultipleLeaders");
    CHECK(alert.at("severity") == "critical");
    CHECK(alert.at("state") == "firing");
    CHECK(alert.at("druid_cluster") == "production");
    CHECK(alert.at("node") == "");
    CHECK(alert.at("since") == "2026-11-24T00:01:00.400Z");
    CHECK(!alert.as_object().contains("resolved_at"));
    CHECK(alert.at("runbook_url") ==
          "https://wiki/role/MultipleLeaders?cluster=production&tier=overlord");
    CHECK(alert.at("silence_url").as_string().starts_with("http://am1:9093/#/silences/new"));
    CHECK(alert.at("evidence").as_array().front().at("at").is_string());
}

TEST_CASE("the link for a silence leads to the Alertmanager that a browser reaches") {
    auto snapshot = test::story("two-leaders").until(100s).snapshot();
    snapshot.config = std::make_shared<const config::Config>(
        config::Config{.alerting = {.alertmanagers_external_url = "https://alerts.example"}});
    const auto silence_url = [&] {
        const auto alert = json::parse(alerts_document(snapshot, {})).at("alerts").at(0);
        const auto* url = alert.as_object().if_contains("silence_url");
        return url ? std::string(url->as_string()) : "";
    };
    CHECK(silence_url().starts_with("https://alerts.example/#/silences/new"));
    snapshot.alertmanagers.clear();
    CHECK(silence_url() == "");
}

TEST_CASE("a consequence names its cause") {
    const auto alert = find(alerts_of("quorum-lost"), "alert", "DruidHaNoLeader");
    CHECK(alert.at("probable_cause") == "zookeeper QuorumLost");
}

TEST_CASE("an alert in maintenance is shown, but not sent") {
    watch::Snapshot snapshot;
    snapshot.other_alerts.push_back(
        {.state = alerting::AlertState::firing, .in_maintenance = true});
    const auto alert = json::parse(alerts_document(snapshot, {})).at("alerts").at(0);
    CHECK(alert.at("in_maintenance") == true);
}

TEST_CASE("the document lists the alerts that this agent sends as firing") {
    using alerting::AlertState;
    watch::Snapshot snapshot;
    snapshot.other_alerts = {
        {.key = {"", Tier::agent, "PeerSilent", "watch2:19105"}, .state = AlertState::firing},
        {.key = {"a", Tier::broker, "NodeDown", "b1:8082"},
         .state = AlertState::firing,
         .in_maintenance = true},
        {.state = AlertState::firing, .basis = alerting::Basis::remembered},
        {.state = AlertState::pending},
        {.state = AlertState::resolved}};
    const auto sends = [&] { return json::parse(clusters_document(snapshot)).at("sends"); };
    CHECK(sends() == json::array{});  // it has no Alertmanager
    snapshot.alertmanagers.push_back({.url = "http://am1:9093"});
    CHECK(sends() == json::parse(R"([{"alertname": "DruidHaPeerSilent", "severity": "warning",
                                      "tier": "agent", "node": "watch2:19105"}])"));
}

TEST_CASE("the document lists the maintenance windows of this agent's own file") {
    const auto hour = [](int count) { return WallTime{count * 1h}; };
    config::Config config;
    config.alerting.maintenance = {{{{"tier", "broker"}}, hour(9), hour(11)},
                                   {{{"tier", "router"}}, hour(8), hour(10)},
                                   {{{"tier", "master"}}, hour(7), hour(8)},
                                   {{{"tier", "balancer"}}, hour(11), hour(12)}};
    watch::Snapshot snapshot{.taken = {{}, hour(10)},
                             .maintenance = {{{{"tier", "metadata"}}, hour(9), hour(11)}},
                             .config = std::make_shared<config::Config>(config)};
    auto reported = json::parse(clusters_document(snapshot)).at("maintenance").as_array();
    for (auto& window : reported)
        window = {
            {"match", window.at("match")}, {"from", window.at("from")}, {"to", window.at("to")}};
    CHECK(reported == json::parse(R"([
        {"match": {"tier": "broker"}, "from": "1970-01-01T09:00:00.000Z", "to": "1970-01-01T11:00:00.000Z"},
        {"match": {"tier": "router"}, "from": "1970-01-01T08:00:00.000Z", "to": "1970-01-01T10:00:00.000Z"}])"));
}

TEST_CASE("a resolved alert has the time of its end") {
    watch::Snapshot snapshot;
    snapshot.other_alerts.push_back(
        {.state = alerting::AlertState::resolved, .resolved_at = WallTime{90s}});
    const auto alert = json::parse(alerts_document(snapshot, {})).at("alerts").at(0);
    CHECK(alert.at("resolved_at") == "1970-01-01T00:01:30.000Z");
}

TEST_CASE("the document of the event stream has the clusters and the alerts") {
    const auto snapshot = test::story("two-leaders").until(100s).snapshot();
    const auto whole = json::parse(whole_document(snapshot, {}));
    const auto of_page =
        json::parse(whole_document(snapshot, {}, Passed::counted)).at_pointer("/clusters/0");
    CHECK(of_page.at("passed_checks").as_int64() > 100);
    CHECK(of_page.at("passed_checks").as_int64() +
              std::ssize(of_page.at("invariants").as_array()) ==
          std::ssize(whole.at_pointer("/clusters/0/invariants").as_array()));
    CHECK(whole.at("clusters") == json::parse(clusters_document(snapshot)).at("clusters"));
    CHECK(whole.at("alerts") == json::parse(alerts_document(snapshot, {})).at("alerts"));
    CHECK(whole.at("taken") == rfc3339(snapshot.taken.wall).c_str());
}

TEST_CASE("no document has a line break, because that would end an event") {
    auto snapshot = test::story("two-leaders").until(100s).snapshot();
    test::change_first_cluster(snapshot,
                               [](auto& cluster) { cluster.health.sentence = "two\nlines"; });
    CHECK(whole_document(snapshot, {}).find('\n') == std::string::npos);
}

}  // namespace test_documents
