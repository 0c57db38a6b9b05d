#include <boost/json.hpp>

#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/runbooks.hpp"
#include "support/catch.hpp"

namespace test_alertmanager_payload {

using namespace druidwatch;
using namespace druidwatch::alerting;

namespace {

// 2026-11-24T08:15:00Z
constexpr WallTime quarter_past_eight{std::chrono::seconds{1'795'508'100}};
const AgentLinks links{"watch1:19105", "https://watch1:19105", "https://runbooks.example"};

Alert leaders() {
    Alert alert;
    alert.key = {"production", Tier::overlord, "MultipleLeaders", ""};
    alert.severity = invariants::Severity::critical;
    alert.state = AlertState::firing;
    alert.violated_since = quarter_past_eight - 30s;
    alert.firing_since = quarter_past_eight;
    alert.summary = "Two Overlords lead at once.";
    alert.description = "m1:8081 and m2:8081 both say that they lead.";
    alert.evidence = {{"m1:8081", "says that it leads", quarter_past_eight + 123ms},
                      {"m2:8081", "says that it \"leads\"", quarter_past_eight + 130ms}};
    return alert;
}

boost::json::value sent(const std::vector<Alert>& alerts, WallTime now) {
    return boost::json::parse(alertmanager_payload(alerts, links, now));
}

}  // namespace

TEST_CASE("a firing alert started when it fired, and ends four minutes ahead") {
    const std::string step(first_step(leaders()));
    CHECK(sent({leaders()}, quarter_past_eight + 30s) == boost::json::parse(R"([{
        "labels": {
            "alertname": "DruidHaMultipleLeaders",
            "severity": "critical",
            "druid_cluster": "production",
            "tier": "overlord"
        },
        "annotations": {
            "summary": "Two Overlords lead at once.",
            "description": "m1:8081 and m2:8081 both say that they lead.",
            "message": "m1:8081 and m2:8081 both say that they lead.",
            "first_step": ")" + step + R"(",
            "runbook_url": "https://runbooks.example/role/MultipleLeaders",
            "evidence": "m1:8081 at 2026-11-24T08:15:00.123Z: says that it leads\nm2:8081 at 2026-11-24T08:15:00.130Z: says that it \"leads\"",
            "violated_since": "2026-11-24T08:14:30.000Z",
            "agent": "watch1:19105"
        },
        "startsAt": "2026-11-24T08:15:00.000Z",
        "endsAt": "2026-11-24T08:19:30.000Z",
        "generatorURL": "https://watch1:19105/#production"
    }])"));
}

TEST_CASE("an alert links to its cluster on the page of the agent") {
    const auto link_of = [](const std::string& cluster) {
        auto alert = leaders();
        alert.key.cluster = cluster;
        return sent({alert}, quarter_past_eight).at(0).at("generatorURL");
    };
    CHECK(link_of("a name #1") == "https://watch1:19105/#a%20name%20%231");
    CHECK(link_of("") == "https://watch1:19105");
}

TEST_CASE("a server's text in another encoding is sent as UTF-8") {
    auto alert = leaders();
    alert.evidence.front().said = "Ger\xe4t";
    CHECK(alertmanager_payload({{alert}}, links, quarter_past_eight).contains("Ger\ufffdt"));
}

TEST_CASE("a resolved alert ended when it resolved") {
    auto alert = leaders();
    alert.state = AlertState::resolved;
    alert.resolved_at = quarter_past_eight + 42s;
    const auto body = sent({alert}, quarter_past_eight + 10min);
    CHECK(body.at(0).at("endsAt") == "2026-11-24T08:15:42.000Z");
}

TEST_CASE("an alert never ends before it starts, even if the clock was set back") {
    auto alert = leaders();
    const auto body = sent({alert}, quarter_past_eight - 1h);
    CHECK(body.at(0).at("startsAt") == "2026-11-24T07:15:00.000Z");
    CHECK(body.at(0).at("endsAt") == "2026-11-24T07:19:00.000Z");
}

TEST_CASE("empty labels and annotations are left out") {
    auto alert = leaders();
    alert.key.node = "m1:8081";
    alert.key.cluster.clear();
    alert.probable_cause = "zookeeper QuorumLost";
    alert.evidence.clear();
    const auto body = boost::json::parse(
        alertmanager_payload(std::vector{alert}, {"watch1:19105", "", ""}, quarter_past_eight));
    const auto& labels = body.at(0).at("labels").as_object();
    CHECK(labels.at("node") == "m1:8081");
    CHECK(!labels.contains("druid_cluster"));
    const auto& annotations = body.at(0).at("annotations").as_object();
    CHECK(annotations.at("probable_cause") == "zookeeper QuorumLost");
    CHECK(!annotations.contains("evidence"));
    CHECK(!annotations.contains("runbook_url"));
    CHECK(!body.at(0).as_object().contains("generatorURL"));
}

TEST_CASE("the links to runbooks may have a text after the runbook's name") {
    const AgentLinks at_git{"watch1:19105", "https://watch1:19105", "https://git.example/*.md?raw"};
    CHECK(annotations_of(leaders(), at_git).at("runbook_url") ==
          "https://git.example/role/MultipleLeaders.md?raw");
}

TEST_CASE("several alerts are one array") {
    CHECK(sent({leaders(), leaders()}, quarter_past_eight).as_array().size() == 2);
    CHECK(sent({}, quarter_past_eight) == boost::json::array{});
}

TEST_CASE("an alert that resolved while the clock was ahead has ended now") {
    auto alert = leaders();
    alert.state = AlertState::resolved;
    alert.resolved_at = quarter_past_eight + 1h;
    const auto array = sent({alert}, quarter_past_eight + 30s);
    CHECK(array.at(0).at("endsAt") == "2026-11-24T08:15:30.000Z");
}

}  // namespace test_alertmanager_payload
