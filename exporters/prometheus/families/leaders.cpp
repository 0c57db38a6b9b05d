#include "analysis/standbys.hpp"
#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {
namespace {

using cluster::Master;
using cluster::Role;
using cluster::RoleAnswers;

bool has_leader(Tier tier) {
    return tier == Tier::zookeeper || tier == Tier::metadata || tier == Tier::coordinator ||
           tier == Tier::overlord;
}

void count_leaders(const ClusterScrape& cluster, Samples& samples) {
    for (const auto& tier : cluster.tiers) {
        if (has_leader(tier.tier)) samples.add({cluster.name(), name_of(tier.tier)}, leaders(tier));
    }
}

void since(const ClusterScrape& cluster, Role role, const Master& master,
           const RoleAnswers& answers, Samples& samples) {
    if (!said(answers.leads, cluster.now).value_or(false) || !answers.leads_since) return;
    samples.add({cluster.name(), master.node, cluster::name_of(role)},
                to_seconds(answers.leads_since->wall));
}

/// Counts changes of the leader. The series exist from the start with 0, because Prometheus sees no
/// increase in a counter that first appears as 1. Tiers that are not counted have no series: a 0
/// for ZooKeeper would say that its leader never changed.
void leader_changes(const ClusterScrape& cluster, Samples& samples) {
    const auto& counted = cluster.snapshot.counters.leader_changes;
    for (const auto& [tier, rows] : cluster.tiers) {
        if (!has_leader(tier) || tier == Tier::zookeeper) continue;
        const auto seen = counted.find(tier);
        samples.add({cluster.name(), name_of(tier)},
                    seen == counted.end() ? 0 : static_cast<double>(seen->second));
    }
}

void failovers(const ClusterScrape& cluster, Samples& samples) {
    for (const auto& [tier, histogram] : cluster.snapshot.counters.failover_duration) {
        samples.add({cluster.name(), name_of(tier)}, histogram);
    }
}

void count_standbys(const ClusterScrape& cluster, Samples& samples) {
    const auto& view = cluster.view();
    if (view.metadata) {
        samples.add({cluster.name(), name_of(Tier::metadata)}, analysis::standbys(cluster.facts));
    }
    for (const auto role : cluster::both_roles) {
        if (!view.druid || !view.druid->has(role)) continue;
        samples.add({cluster.name(), cluster::name_of(role)},
                    analysis::standbys(cluster.facts, role));
    }
}

}  // namespace

Subject leader_metrics() {
    return {
        .title = "Leaders",
        .families =
            {
                {.name = "druid_ha_leader",
                 .unit = "0 or 1",
                 .labels = of_node_in_tier,
                 .help = "Whether a node says that it leads (zookeeper, coordinator, "
                         "overlord) or is writable (metadata).",
                 .absent = "while it does not report it",
                 .sample = per_node([](Tier tier, const NodeRow& row) {
                     return has_leader(tier) ? row.claims : std::nullopt;
                 })},
                {.name = "druid_ha_leaders",
                 .unit = "nodes",
                 .labels = of_tier,
                 .help = "How many nodes of one kind say that they lead.",
                 .absent = "while a node that may be alive does not report it",
                 .sample = each_cluster(count_leaders)},
                {.name = "druid_ha_leader_since_timestamp_seconds",
                 .unit = "seconds",
                 .labels = of_node_in_tier,
                 .help = "Since when a master has said without a break that it leads.",
                 .absent = "for masters that do not say that they lead",
                 .sample = each_master(since)},
                {.name = "druid_ha_leader_changes_total",
                 .kind = Kind::counter,
                 .unit = "changes",
                 .labels = of_tier,
                 .help = "Changes of leader (coordinator, overlord) or primary (metadata) that the "
                         "agent saw since it started.",
                 .sample = each_cluster(leader_changes)},
                {.name = "druid_ha_failover_duration_seconds",
                 .kind = Kind::histogram,
                 .unit = "seconds",
                 .labels = of_tier,
                 .help = "How long there was no leader during a change of the leader, as far as "
                         "the answers show.",
                 .sample = each_cluster(failovers)},
                {.name = "druid_ha_standbys",
                 .unit = "nodes",
                 .labels = of_tier,
                 .help =
                     "How many standbys can take over from the leader (coordinator, overlord: they "
                     "wait in the latch; metadata: they can be promoted without data loss).",
                 .absent = "while it is not known for one of them",
                 .sample = each_cluster(count_standbys)},
            },
    };
}

}  // namespace druidwatch::exporters
