#include <map>
#include <tuple>

#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {
namespace {

using alerting::AlertState;
using invariants::Severity;
using invariants::State;

void verdicts(const ClusterScrape& cluster, Samples& samples) {
    static const std::array states{name_of(State::holds), name_of(State::violated),
                                   name_of(State::unknown)};
    for (const auto& [invariant, verdicts] : cluster.snapshot.evaluated) {
        for (const auto& verdict : verdicts) {
            samples.add_states(
                {verdict.own_data_source, cluster.name(), invariant->id.name, verdict.node}, states,
                name_of(verdict.state), {name_of(invariant->id.tier)});
        }
    }
}

void cluster_health(const ClusterScrape& cluster, Samples& samples) {
    const auto is_healthy = cluster.snapshot.health.is_healthy;
    if (is_healthy) samples.add({cluster.name()}, *is_healthy ? 1 : 0);
}

void part_states(const ClusterScrape& cluster, Samples& samples) {
    using enum watch::PartState;
    static const std::array states{name_of(proved), name_of(broken), name_of(unknown),
                                   name_of(not_watched)};
    for (const auto& [name, state] : cluster.snapshot.health.parts) {
        samples.add_states({cluster.name(), name}, states, name_of(state), {});
    }
}

void part_times(const ClusterScrape& cluster, Samples& samples) {
    using enum watch::PartState;
    const auto& parts = cluster.snapshot.health.parts;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        if (parts[i].state == not_watched) continue;
        for (const auto state : {proved, broken, unknown, maintenance})
            samples.add({cluster.name(), parts[i].name, name_of(state)},
                        cluster.snapshot.counters.part_times[i].seconds_of(state));
    }
}

void headroom(const ClusterScrape& cluster, Samples& samples) {
    for (const auto& [tier, nodes] : cluster.snapshot.headroom) {
        samples.add({cluster.name(), name_of(tier)}, nodes);
    }
    samples.add({cluster.name(), "cluster"}, invariants::lowest(cluster.snapshot.headroom));
}

/// Counts alerts, without those in a maintenance window, which need nobody. The series exist from
/// the start with 0, so that Prometheus sees an alert as an increase.
void active_alerts(const Scrape& scrape, Samples& samples) {
    std::map<std::tuple<std::string_view, Severity, AlertState>, int> counts;
    for (const alerting::Alert& alert : scrape.snapshot.alerts()) {
        if (!alert.in_maintenance) ++counts[{alert.key.cluster, alert.severity, alert.state}];
    }
    for (const auto& cluster : scrape.clusters) {
        for (const auto severity : {Severity::critical, Severity::warning, Severity::info}) {
            for (const auto state : {AlertState::pending, AlertState::firing}) {
                const auto count = counts.find({cluster.name(), severity, state});
                samples.add({cluster.name(), invariants::name_of(severity), name_of(state)},
                            count == counts.end() ? 0 : count->second);
            }
        }
    }
}

void maintenance(const Scrape& scrape, Samples& samples) {
    for (const alerting::Alert& alert : scrape.snapshot.alerts()) {
        if (alert.key.cluster.empty() || alert.state == AlertState::resolved) continue;
        samples.add({alert.key.data_source, alert.key.cluster, alert.key.name, alert.key.node,
                     name_of(alert.key.tier)},
                    alert.in_maintenance ? 1 : 0);
    }
}

/// Resolved alerts have a series, too. So a rule that looks back some minutes for missed scrapes
/// sees that the alert has ended.
void kept(const Scrape& scrape, Samples& samples) {
    for (const alerting::Alert& alert : scrape.snapshot.alerts()) {
        if (alert.key.cluster.empty() || alert.ends_elsewhere) continue;
        samples.add(
            {alert.key.data_source, alert.key.cluster, alert.key.name, alert.key.node,
             name_of(alert.key.tier)},
            alert.state == AlertState::firing && alert.basis == alerting::Basis::kept ? 1 : 0);
    }
}

}  // namespace

Subject availability_metrics() {
    return {
        .title = "High availability",
        .families =
            {
                {.name = "druid_ha_healthy",
                 .unit = "0 or 1",
                 .labels = of_cluster,
                 .help = "Whether the cluster is healthy, as on the status page: 1 if every "
                         "watched part is proved to work, 0 if one is broken.",
                 .absent = "while it is not known",
                 .sample = each_cluster(cluster_health)},
                {.name = "druid_ha_part_state",
                 .unit = "0 or 1",
                 .labels = {"druid_cluster", "part", "state"},
                 .help =
                     "What is known of a part (zookeeper, metadata, coordinator, overlord, "
                     "queries, data, ingestion): 1 for its current state (proved, broken, unknown, "
                     "not_watched), 0 for the others.",
                 .sample = each_cluster(part_states)},
                {.name = "druid_ha_part_seconds_total",
                 .kind = Kind::counter,
                 .unit = "seconds",
                 .labels = {"druid_cluster", "part", "state"},
                 .help = "How long a part was in each state (proved, broken, unknown, maintenance) "
                         "since the agent started.",
                 .absent = "while the part is not watched",
                 .sample = each_cluster(part_times)},
                {.name = "druid_ha_invariant",
                 .unit = "0 or 1",
                 .labels = {"datasource", "druid_cluster", "invariant", "node", "state", "tier"},
                 .help =
                     "The state of an invariant of high availability: 1 for its current state "
                     "(holds, violated, unknown), 0 for the others. It has a node if the "
                     "invariant is about one node, and a datasource if that has alerts of its own.",
                 .absent = "if the cluster does not have this part",
                 .sample = each_cluster(verdicts)},
                {.name = "druid_ha_headroom",
                 .unit = "nodes",
                 .labels = of_tier,
                 .help = "How many more nodes of one kind may fail in the worst case without an "
                         "outage. Negative in an outage. The `tier` cluster has the lowest number "
                         "of all kinds.",
                 .absent =
                     "while it is not known; for the `tier` cluster, while one kind is not known",
                 .sample = each_cluster(headroom)},
                {.name = "druid_ha_alerts",
                 .unit = "alerts",
                 .labels = {"druid_cluster", "severity", "state"},
                 .help = "Alerts of the agent by severity (critical, warning, info) and state "
                         "(pending, firing). Those in a maintenance window do not count.",
                 .sample = active_alerts},
                {.name = "druid_ha_alert_in_maintenance",
                 .unit = "0 or 1",
                 .labels = {"datasource", "druid_cluster", "invariant", "node", "tier"},
                 .help = "Whether a pending or firing alert is not sent because of a maintenance "
                         "window or a normal restart.",
                 .absent = "if there is no alert",
                 .sample = maintenance},
                {.name = "druid_ha_alert_kept",
                 .unit = "0 or 1",
                 .labels = {"datasource", "druid_cluster", "invariant", "node", "tier"},
                 .help = "Whether an alert still fires although its fault is over, because the "
                         "fault comes and goes.",
                 .absent = "if there was no alert in the last 15 min",
                 .sample = kept},
                {.name = "druid_ha_watch_complete",
                 .unit = "0 or 1",
                 .labels = of_cluster,
                 .help = "Whether the agent has run every check at least once since it "
                         "started. Checks that it does not always run do not count.",
                 .sample = per_cluster([](const ClusterScrape& cluster) -> double {
                     return cluster.snapshot.complete ? 1 : 0;
                 })},
                {.name = "druid_ha_failover_budget_seconds",
                 .unit = "seconds",
                 .labels = of_cluster,
                 .help = "How long there may be no leading Coordinator or Overlord before an alert "
                         "fires: the configured time, or else Druid's session timeout plus 5 s.",
                 .sample = per_cluster([](const ClusterScrape& cluster) {
                     return to_seconds(cluster::failover_budget(cluster.view()));
                 })},
            },
    };
}

}  // namespace druidwatch::exporters
