#include "alerting/rule_files/prometheus_rules.hpp"

#include <fmt/format.h>

#include "alerting/rule_files/agent_rules.hpp"
#include "alerting/rule_files/availability_rules.hpp"
#include "alerting/rule_files/rule_cases.hpp"
#include "alerting/rule_files/rule_text.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {
namespace {

using invariants::Invariant;

constexpr std::string_view rules_head =
    R"(# `druidwatch rules` prints this file. Don't edit it: the next version of druidwatch may have other rules.
#
# Prometheus and the agent may both send these alerts. They have the same labels, so Alertmanager
# shows each alert once.
#
# An alert that fires ends only when an agent has proved that all is well. If the agents can't check
# it, the alert goes on: ALERTS in the expression does that. Missed scrapes of up to three minutes
# change nothing, because last_over_time uses the last value. (max_over_time would take a short
# violation for one of three minutes.) If an agent is away for longer, its alerts end. Before that,
# DruidHaNoAgent or DruidHaAgentDown fires. While Prometheus can scrape an agent, which shows in
# druid_ha_watch_complete, only current values count: the agent may have forgotten a removed node.
#
# If a fault comes and goes, the agent keeps its alert for a while. Then druid_ha_alert_kept is 1, so
# that Prometheus does not end the alert.
#
# `for` is how long a fault must last. For some alerts this depends on the fault. Then `for` is the
# longest time, and the agent may send the alert earlier.
groups:
)";

/// `druid_ha_invariant{invariant="QuorumLost",state="violated",tier="zookeeper"}`. Metrics that
/// have no state get an empty one.
std::string series(std::string_view metric, const Invariant& row, const RuleCase& part,
                   std::string_view state) {
    auto matchers = fmt::format(R"(invariant="{}")", row.id.name);
    if (!state.empty()) matchers += fmt::format(R"(,state="{}")", state);
    matchers += fmt::format(R"(,tier="{}")", row.id.tier);
    for (const auto& [label, value] : part.is) {
        matchers += fmt::format(",{}={}", label, promql_quoted(value));
    }
    for (const auto& [label, value] : part.is_not) {
        matchers += fmt::format(",{}!={}", label, promql_quoted(value));
    }
    return fmt::format("{}{{{}}}", metric, matchers);
}

/// `druid_ha_alert_in_maintenance{invariant="QuorumLost",tier="zookeeper"}`
std::string in_maintenance(const Invariant& row) {
    return fmt::format(R"(druid_ha_alert_in_maintenance{{invariant="{}",tier="{}"}})", row.id.name,
                       row.id.tier);
}

/// Selects the current values of a series, and the values of the last three minutes from agents
/// that can't be scraped. `indent` is the number of spaces before each further line.
std::string last_values(std::string_view series, std::size_t indent) {
    return fmt::format(R"({0}
{1:{2}}or last_over_time({0}[3m])
{1:{2}}  unless on (job, instance, druid_cluster) druid_ha_watch_complete)",
                       series, "", indent);
}

/// The expression of an alert. It is true if any agent says `violated` or keeps the alert. It stays
/// true while the alert fires and all agents say `unknown`: an alert ends by a proof, not because
/// evidence is missing. It is false while an agent's configuration has an open maintenance window
/// for it.
std::string expression(const Invariant& row, const RuleCase& part) {
    const auto verdict = [&](std::string_view state) {
        return series("druid_ha_invariant", row, part, state);
    };
    return fmt::format(
        R"((
  max by ({0}) (
    {1}
    or last_over_time({6}[3m])
  ) == 1
  or (
    min by ({0}) (
      {2}
    ) == 1
    and on ({0})
      ALERTS{{alertname="{3}",alertstate="firing",tier="{4}"}}
  )
)
unless on ({0})
  max by ({0}) (
    {5}
  ) == 1)",
        fmt::format("druid_cluster{}{}", row.of_a_node ? ", node" : "",
                    row.of_a_data_source ? ", datasource" : ""),
        last_values(verdict("violated"), 4), last_values(verdict("unknown"), 6),
        invariants::alert_name(row.id.name), row.id.tier, last_values(in_maintenance(row), 4),
        series("druid_ha_alert_kept", row, part, ""));
}

/// "{{ $labels.druid_cluster }} has a ZooKeeper member down: {{ $labels.node }}."
std::string description(const Invariant& row) {
    return fmt::format("{{{{ $labels.druid_cluster }}}} {}{}.", row.phrase,
                       row.of_a_node          ? ": {{ $labels.node }}"
                       : row.of_a_data_source ? "{{ with $labels.datasource }}: {{ . }}{{ end }}"
                                              : "");
}

std::string rules_of(const Invariant& row, const config::Config& config,
                     std::string_view runbooks) {
    std::string text;
    for (const auto& part : cases_of(row, config)) {
        const AlertingRule rule{.alert = std::string(row.id.name),
                                .expr = expression(row, part),
                                .hold = part.holds.longest,
                                .severity = invariants::name_of(part.severity),
                                .tier = row.id.tier,
                                .summary = row.summary,
                                .description = description(row),
                                .runbook = invariants::runbook_of(row.id)};
        text += text_of(rule, runbooks, config);
    }
    return text;
}

}  // namespace

std::string prometheus_rules(const config::Config& config, std::string_view runbooks) {
    std::string text(rules_head);
    std::optional<Tier> tier;
    for (const auto& row : invariants::catalog()) {
        if (row.id.tier != tier) {
            tier = row.id.tier;
            text += group_head(fmt::format("druid-ha-{}", *tier));
        }
        text += rules_of(row, config, runbooks);
    }
    return text + agent_rules(runbooks, config) + availability_rules();
}

}  // namespace druidwatch::alerting
