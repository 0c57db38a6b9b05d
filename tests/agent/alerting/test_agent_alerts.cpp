#include "alerting/agent_alerts.hpp"
#include "alerting/alert_inputs.hpp"
#include "support/catch.hpp"

namespace test_agent_alerts {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::State;

TEST_CASE("the Watchdog belongs to the agent, not to a cluster, and has no severity") {
    const auto input = watchdog("watch1:19105");
    const auto labels = labels_of({.key = input.key, .severity = input.severity});
    CHECK(labels == std::map<std::string, std::string>{{"alertname", "DruidHaWatchdog"},
                                                       {"severity", "none"},
                                                       {"tier", "agent"},
                                                       {"node", "watch1:19105"}});
}

TEST_CASE("ConfigurationStale lists every error of the configuration") {
    const auto stale =
        configuration_stale("watch1:19105", {"a.yml:3:5: one", "a.yml:9:1: two"}, WallTime{} + 1h);
    CHECK(stale.state == State::violated);
    CHECK(stale.hold == 0ms);
    CHECK_THAT(stale.text, Catch::Contains("a.yml:3:5: one"));
    CHECK(stale.evidence ==
          cluster::EvidenceList{{"watch1:19105", "a.yml:3:5: one", WallTime{} + 1h},
                                {"watch1:19105", "a.yml:9:1: two", WallTime{} + 1h}});
    const Alert alert{.key = stale.key, .severity = stale.severity};
    CHECK(labels_of(alert) ==
          std::map<std::string, std::string>{{"alertname", "DruidHaConfigurationStale"},
                                             {"severity", "warning"},
                                             {"tier", "agent"},
                                             {"node", "watch1:19105"}});
    CHECK(configuration_stale("watch1:19105", {}, {}).state == State::holds);
}

TEST_CASE("PeerSilent fires after a minute, or after the hold of an override") {
    std::vector own{peer_silent("watch2:19105", "GET /api/v1/clusters: refused", {})};
    CHECK(own[0].state == State::violated);
    CHECK(own[0].key.node == "watch2:19105");
    CHECK(own[0].hold == 1min);
    apply_overrides(own, {{.alert = "DruidHaPeerSilent", .severity = "critical", .hold = 5s}});
    CHECK(own[0].hold == 5s);
    CHECK(own[0].severity == invariants::Severity::critical);
    CHECK(peer_silent("watch2:19105", "", {}).state == State::holds);
}

TEST_CASE(
    "NotificationsFailing is sent to the other Alertmanagers, and has the same labels as "
    "Prometheus's rule") {
    const ReceiverStatus well{.url = "http://am1:9093", .sent = 7};
    const ReceiverStatus errs{.url = "http://am2:9093",
                              .failed = 3,
                              .waiting = 2,
                              .last_error = "HTTP 404: not found",
                              .failed_at = WallTime{} + 1h};
    const auto failing = notifications_failing("watch1:19105", {well, errs});
    CHECK(failing.state == State::violated);
    CHECK(failing.key == AlertKey{"", Tier::agent, "NotificationsFailing", "watch1:19105"});
    CHECK(failing.text == "watch1:19105 can't send alerts to http://am2:9093: HTTP 404: not found");
    CHECK(failing.evidence ==
          cluster::EvidenceList{{"http://am2:9093", "HTTP 404: not found", WallTime{} + 1h}});
    CHECK(notifications_failing("watch1:19105", {well}).state == State::holds);
    auto erred_once = errs;
    erred_once.waiting = 0;
    CHECK(notifications_failing("watch1:19105", {erred_once}).state == State::holds);
}

}  // namespace test_agent_alerts
