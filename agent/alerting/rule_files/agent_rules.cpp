#include "alerting/rule_files/agent_rules.hpp"

#include <fmt/format.h>

#include "alerting/rule_files/rule_text.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {
namespace {

// Puts the agent's name into the label `node`. That is the name that the agent gives itself, as in
// the alerts that it pushes, or its address. `label` is the label of `expression` that has it.
std::string by_node(std::string_view expression, std::string_view label = "agent") {
    return fmt::format(R"re(max by (node) (
  label_replace(
    {},
    "node", "$1", "{}", "(.+)"
  )
))re",
                       expression, label);
}

/// The rule of an alert of `invariants::agent_alerts`.
AlertingRule rule(std::string_view name, std::string expr, std::string description) {
    const auto& alert = invariants::agent_alert(name);
    return {.alert = std::string(name),
            .expr = std::move(expr),
            .hold = alert.hold,
            .severity = invariants::name_of(alert.severity),
            .tier = Tier::agent,
            .summary = alert.summary,
            .description = std::move(description),
            .runbook = invariants::runbook_of({Tier::agent, name})};
}

AlertingRule watchdog() {
    return rule("Watchdog", by_node(R"(last_over_time(druidwatch_agent_info[3m])
      and on (job, instance)
        time() - last_over_time(druidwatch_snapshot_timestamp_seconds[3m]) < 180)"),
                "{{ $labels.node }} works. If this alert ends, the agent has stopped.");
}

// Two minutes without a value plus one minute of hold are the three minutes for which the last
// values of other rules count. So there is no gap between their alerts and this one.
AlertingRule no_agent() {
    return rule("NoAgent", "absent_over_time(druidwatch_build_info[2m])",
                "Prometheus can scrape no agent, so it knows nothing about Druid. On an agent's "
                "host, `systemctl status druidwatch` says why it stopped.");
}

// A job may scrape other things than agents. So an agent is recognised by a metric that it exported
// within the last day, whatever the job's name is. An agent that never answered can only be
// recognised by the job's name. Prometheus Operator puts the namespace before that name.
AlertingRule agent_down() {
    return rule("AgentDown",
                by_node(R"(up == 0
      and on (job, instance) last_over_time(druidwatch_build_info[1d])
    or up{job=~"(.+/)?druidwatch.*"} == 0)",
                        "instance"),
                "{{ $labels.node }} can't be scraped.");
}

AlertingRule agent_stalled() {
    return rule("AgentStalled", by_node(R"((time() - druidwatch_snapshot_timestamp_seconds > 60)
      * on (job, instance) group_left (agent) druidwatch_agent_info)"),
                "{{ $labels.node }} has had no new results for more than a minute.");
}

/// Fires for a cluster that was watched within `within`, but not within `silent`.
AlertingRule cluster_unwatched(std::string_view within, std::string_view silent) {
    constexpr std::string_view expression = R"(group by (druid_cluster) (
  last_over_time(druid_ha_invariant{{invariant="Unreachable",tier="cluster"}}[{}])
)
unless on (druid_cluster)
  group by (druid_cluster) (
    last_over_time(druid_ha_invariant{{invariant="Unreachable",tier="cluster"}}[{}])
  ))";
    return rule(
        "ClusterUnwatched", fmt::format(expression, within, silent),
        "No agent watches {{ $labels.druid_cluster }}. It was watched within the last day.");
}

AlertingRule cluster_lately_unwatched() { return cluster_unwatched("1h", "3m"); }

// After an hour, the cluster may have been renamed or removed on purpose, so this is a warning
// only. With its hold, this rule begins to fire when the other one ends.
AlertingRule cluster_long_unwatched() {
    auto rule = cluster_unwatched("1d", "59m");
    rule.severity = "warning";
    return rule;
}

AlertingRule notifications_failing() {
    return rule("NotificationsFailing", by_node(R"((
      increase(druidwatch_notification_failures_total[5m]) > 0
      and druidwatch_notifications_waiting > 0
    )
      * on (job, instance) group_left (agent) druidwatch_agent_info)"),
                "{{ $labels.node }} has alerts that an Alertmanager does not accept.");
}

AlertingRule rounds_missed() {
    return rule("RoundsMissed", by_node(R"((
      rate(druidwatch_missed_rounds_total[5m]) / rate(druidwatch_probes_total[5m]) > 0.05
    )
      * on (job, instance) group_left (agent) druidwatch_agent_info)"),
                "{{ $labels.node }} skipped more than 5 % of its checks.");
}

AlertingRule resources_exhausted_rule() {
    return rule("ResourcesExhausted", by_node(R"(druidwatch_agent_info
    and on (job, instance) rate(druidwatch_probe_failures_total{reason="local"}[2m]) > 0.5)"),
                "{{ $labels.node }} can't run all its checks, so it may miss an outage. Its "
                "page says why.");
}

AlertingRule history_stopped() {
    return rule("HistoryStopped", by_node(R"(druidwatch_agent_info
      and on (job, instance) (druidwatch_history_up == 0 or druidwatch_recording_up == 0))"),
                "{{ $labels.node }} can't write its history or its recording. It still watches.");
}

AlertingRule configuration_stale() {
    return rule("ConfigurationStale", by_node(R"(druidwatch_agent_info
      and on (job, instance) druidwatch_config_last_reload_successful == 0)"),
                "{{ $labels.node }} still uses its old configuration. Its log says why.");
}

AlertingRule certificate_expiring_rule() {
    return rule("CertificateExpiring", by_node(R"(druidwatch_agent_info
      and on (job, instance) druidwatch_certificates_expiring > 0)"),
                "{{ $labels.node }} needs a certificate that ends soon. Its page names it.");
}

AlertingRule peer_silent() {
    return rule("PeerSilent", by_node("druidwatch_peer_up == 0", "peer"),
                "{{ $labels.node }} does not answer another agent.");
}

}  // namespace

std::string agent_rules(std::string_view runbooks, const config::Config& config) {
    auto text = group_head("druid-ha-agents");
    for (const auto& alert :
         {watchdog(), no_agent(), agent_down(), agent_stalled(), cluster_lately_unwatched(),
          cluster_long_unwatched(), notifications_failing(), rounds_missed(),
          resources_exhausted_rule(), history_stopped(), configuration_stale(), peer_silent(),
          certificate_expiring_rule()}) {
        text += text_of(alert, runbooks, config);
    }
    return text;
}

}  // namespace druidwatch::alerting
