#pragma once

#include <string>

#include "exporters/prometheus/family.hpp"
#include "exporters/prometheus/scrape.hpp"

/// Functions that make the samples of a family, for each cluster, tier or node. Each takes a rule
/// that returns one value, or nothing.
namespace druidwatch::exporters {

inline const LabelNames of_cluster{"druid_cluster"};
inline const LabelNames of_tier{"druid_cluster", "tier"};
inline const LabelNames of_node{"druid_cluster", "node"};
inline const LabelNames of_node_in_tier{"druid_cluster", "node", "tier"};

/// Calls `rule(cluster, samples)`, which adds the samples of a cluster.
template <class Rule>
auto each_cluster(Rule rule) {
    return [rule](const Scrape& scrape, Samples& samples) {
        for (const auto& cluster : scrape.clusters) rule(cluster, samples);
    };
}

/// One value per cluster; for the labels `of_cluster`.
template <class Rule>
auto per_cluster(Rule rule) {
    return each_cluster([rule](const ClusterScrape& cluster, Samples& samples) {
        samples.add({cluster.name()}, rule(cluster));
    });
}

/// Calls `rule(cluster, tier, row, samples)` for every row of every tier.
template <class Rule>
auto each_row(Rule rule) {
    return each_cluster([rule](const ClusterScrape& cluster, Samples& samples) {
        for (const auto& [tier, rows] : cluster.tiers) {
            for (const auto& row : rows) rule(cluster, tier, row, samples);
        }
    });
}

/// One value per node; for the labels `of_node_in_tier`. Leaves out rows that only lead to a node
/// of the tier.
template <class Rule>
auto per_node(Rule rule) {
    return each_row(
        [rule](const ClusterScrape& cluster, Tier tier, const NodeRow& row, Samples& samples) {
            if (row.of_tier)
                samples.add({cluster.name(), row.node, name_of(tier)}, rule(tier, row));
        });
}

/// Calls `rule(cluster, role, master, answers, samples)` for every role of every master.
template <class Rule>
auto each_master(Rule rule) {
    return each_cluster([rule](const ClusterScrape& cluster, Samples& samples) {
        if (!cluster.view().druid) return;
        for (const auto& master : cluster.view().druid->masters) {
            for (const auto role : cluster::both_roles) {
                if (const auto* answers = master.role(role)) {
                    rule(cluster, role, master, *answers, samples);
                }
            }
        }
    });
}

/// One value for each role that the cluster has; for the labels `of_tier`.
template <class Rule>
auto per_role(Rule rule) {
    return each_cluster([rule](const ClusterScrape& cluster, Samples& samples) {
        for (const auto role : cluster::both_roles) {
            if (!cluster.view().druid || !cluster.view().druid->has(role)) continue;
            samples.add({cluster.name(), cluster::name_of(role)}, rule(cluster, role));
        }
    });
}

/// One value per ZooKeeper member; for the labels `of_node`.
template <class Rule>
auto per_member(Rule rule) {
    return each_cluster([rule](const ClusterScrape& cluster, Samples& samples) {
        if (!cluster.view().zookeeper) return;
        for (const auto& member : cluster.view().zookeeper->members) {
            samples.add({cluster.name(), member.node}, rule(member, cluster.now));
        }
    });
}

/// Calls `rule(cluster, node, state, samples)` for every database node that answers.
template <class Rule>
auto each_database(Rule rule) {
    return each_cluster([rule](const ClusterScrape& cluster, Samples& samples) {
        if (!cluster.view().metadata) return;
        for (const auto& node : cluster.view().metadata->nodes) {
            const auto* state = node.state.current(cluster.now);
            if (state) rule(cluster, node, *state, samples);
        }
    });
}

/// One value per database node; for the labels `of_node`.
template <class Rule>
auto per_database(Rule rule) {
    return each_database([rule](const ClusterScrape& cluster, const cluster::DatabaseNode& node,
                                const cluster::DatabaseState& state, Samples& samples) {
        samples.add({cluster.name(), node.node}, rule(node, state));
    });
}

/// Calls `rule(cluster, process, samples)` for every process of one kind, such as
/// `&DruidView::brokers`.
template <class Processes, class Rule>
auto each_process(Processes cluster::DruidView::* processes, Rule rule) {
    return each_cluster([processes, rule](const ClusterScrape& cluster, Samples& samples) {
        if (!cluster.view().druid) return;
        for (const auto& process : (*cluster.view().druid).*processes) {
            rule(cluster, process, samples);
        }
    });
}

/// One value per process; for the labels `of_node`.
template <class Processes, class Rule>
auto per_process(Processes cluster::DruidView::* processes, Rule rule) {
    return each_process(
        processes, [rule](const ClusterScrape& cluster, const auto& process, Samples& samples) {
            samples.add({cluster.name(), process.node}, rule(process, cluster.now));
        });
}

/// The answer to a yes-or-no check; nullopt if it is too old to be evidence.
inline std::optional<bool> said(const cluster::ObservationHistory<bool>& history, Monotonic now) {
    const auto* answer = history.current(now);
    return answer ? std::optional(*answer) : std::nullopt;
}

}  // namespace druidwatch::exporters
