#include "alerting/rule_files/alertmanager_config.hpp"

#include <fmt/format.h>

#include "alerting/rule_files/inhibitions.hpp"
#include "config/values.hpp"

namespace druidwatch::alerting {
namespace {

// How much later a cause may be seen than its consequence: a round of checks and its deadline.
constexpr milliseconds seen_later = 5s;

constexpr std::string_view alertmanager_head =
    R"(# `druidwatch rules --rules.format=alertmanager` prints this file. Replace the receivers with your own.
# If this Alertmanager also gets other alerts, put `routes` under a route that matches
# alertname=~"DruidHa.+".
)";

constexpr std::string_view route = R"(
# The texts for Slack and PagerDuty. Copy druidwatch.tmpl into the folder of this file.
templates: [druidwatch.tmpl]

route:
  receiver: warning
  group_by: [druid_cluster, tier]
  # An alert is inhibited only if its cause fires already when the notification is sent. Some alerts fire
  # earlier than their cause: up to {others_differ} earlier, and critical alerts up to {critical_differ}. So Alertmanager must
  # wait that long, plus {seen_later}, because the agent may see the cause later.
  group_wait: {others_wait}
  # Only a minute, because this also delays new alerts in a group that fires already. It also delays an
  # alert whose cause has ended.
  group_interval: 1m
  repeat_interval: 12h
  routes:
    # This alert always fires. Send it to a service that alerts you when it stops. It is sent every minute:
    # Alertmanager checks every group_interval, and repeats what is older than repeat_interval.
    - matchers:
        - alertname = "DruidHaWatchdog"
      receiver: watchdog
      group_by: [alertname, node]
      group_wait: 0s
      group_interval: 30s
      repeat_interval: 50s
    # Alerts that `alerting.overrides` has turned off.
    - matchers:
        - severity = "none"
      receiver: nobody
    # Two leaders often follow a time without a leader. In the group of that earlier alert, they would wait
    # for its group_interval, even if that alert was inhibited.
    - matchers:
        - severity = "critical"
        - alertname = "DruidHaMultipleLeaders"
        - tier =~ "coordinator|overlord"
      receiver: critical
      group_by: [druid_cluster, alertname]
      group_wait: {critical_wait}
      group_interval: 15s
      repeat_interval: 1h
    - matchers:
        - severity = "critical"
      receiver: critical
      group_wait: {critical_wait}
      repeat_interval: 1h
{one_cause}
    - matchers:
        - severity = "warning"
      receiver: warning
{one_cause}
    - matchers:
        - severity = "info"
      receiver: info
      repeat_interval: 1d
{one_cause}

receivers:
  - name: critical
    webhook_configs:
      - url: http://pager.example/druid
  - name: warning
    webhook_configs:
      - url: http://chat.example/druid
  # With Slack and PagerDuty instead:
  # - name: critical
  #   pagerduty_configs:
  #     - routing_key: YOUR_INTEGRATION_KEY
  #       description: '{{{{ template "druidwatch.title" . }}}}'
  #       severity: '{{{{ or .CommonLabels.severity "critical" }}}}'
  #       details: {{text: '{{{{ template "druidwatch.text" . }}}}'}}
  #       client: druidwatch
  #       client_url: '{{{{ template "druidwatch.page" . }}}}'
  # - name: warning
  #   slack_configs:
  #     - api_url: https://hooks.slack.com/services/YOUR/WEBHOOK/URL
  #       send_resolved: true
  #       title: '{{{{ template "druidwatch.title" . }}}}'
  #       title_link: '{{{{ template "druidwatch.page" . }}}}'
  #       text: '{{{{ template "druidwatch.text" . }}}}'
  - name: info
    webhook_configs:
      - url: http://log.example/druid
        send_resolved: false
  - name: nobody
  - name: watchdog
    webhook_configs:
      - url: http://deadmansswitch.example/druid
        send_resolved: false
)";

// The alerts that often have one cause, although their tier or their cluster differs.
constexpr std::string_view one_cause =
    R"(      routes:
        # If a host is down, its nodes of all tiers are down with it.
        - matchers:
            - alertname = "DruidHaHostDown"
          group_by: [druid_cluster]
        # A master is a Coordinator and an Overlord. Most of its faults are faults of both.
        - matchers:
            - tier =~ "master|coordinator|overlord"
          group_by: [druid_cluster]
        # If an agent stops, it watches none of its clusters any more.
        - matchers:
            - alertname = "DruidHaClusterUnwatched"
          group_by: [alertname])";

constexpr std::string_view inhibit_head = R"(
# If an agent can't reach a cluster, or is down, this inhibits only the alerts below. Other alerts come from
# another agent, which can see the cluster. A cause that is only a warning inhibits no critical alert. If
# you change severities in `alerting.overrides`, print this file again.
inhibit_rules:
)";

std::string alert_matcher(const std::vector<std::string>& names) {
    if (names.size() == 1) return fmt::format(R"(alertname = "DruidHa{}")", names.front());
    return fmt::format(R"re(alertname =~ "DruidHa({})")re", fmt::join(names, "|"));
}

std::string text_of(const Inhibition& inhibition) {
    const bool critical = inhibition.is_source_critical;
    auto text = fmt::format(
        "  - source_matchers:\n"
        "      - {}\n"
        "      - tier = \"{}\"\n"
        "      - severity {}\n"
        "    target_matchers:\n"
        "      - {}\n"
        "      - tier = \"{}\"\n"
        "{}",
        alert_matcher({inhibition.source}), inhibition.source_tier,
        critical ? R"(= "critical")" : R"(!~ "info|none")", alert_matcher(inhibition.targets),
        inhibition.target_tier, critical ? "" : "      - severity != \"critical\"\n");
    if (!inhibition.equal.empty()) {
        text += fmt::format("    equal: [{}]\n", fmt::join(inhibition.equal, ", "));
    }
    return text;
}

}  // namespace

std::string alertmanager_config(const config::Config& config) {
    const auto critical = longest_cause_delay(config, true);
    const auto others = longest_cause_delay(config, false);
    const auto print = config::print_duration;
    std::string text(alertmanager_head);
    text += fmt::format(route, fmt::arg("critical_differ", print(critical)),
                        fmt::arg("critical_wait", print(critical + seen_later)),
                        fmt::arg("one_cause", one_cause), fmt::arg("others_differ", print(others)),
                        fmt::arg("others_wait", print(others + seen_later)),
                        fmt::arg("seen_later", print(seen_later)));
    text += inhibit_head;
    for (const auto& inhibition : inhibitions(config)) text += text_of(inhibition);
    return text;
}

}  // namespace druidwatch::alerting
