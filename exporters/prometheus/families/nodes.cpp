#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {
namespace {

/// 1 if the node answers, 0 if it is down. nullopt if it rejects, is silent or may not be asked:
/// then neither is known.
std::optional<double> up(Tier, const NodeRow& row) {
    switch (row.state) {
        case NodeState::up:
        case NodeState::leading:
        case NodeState::degraded:
            return 1;
        case NodeState::down:
            return 0;
        case NodeState::rejected:
        case NodeState::silent:
        case NodeState::not_allowed:
        case NodeState::unknown:
            return {};
    }
    std::unreachable();
}

std::optional<double> query_seconds(Tier, const NodeRow& row) {
    if (!row.query_time) return {};
    return std::chrono::duration<double>(*row.query_time).count();
}

void states(const ClusterScrape& cluster, Tier tier, const NodeRow& row, Samples& samples) {
    static const std::array all{name_of(NodeState::up),          name_of(NodeState::leading),
                                name_of(NodeState::degraded),    name_of(NodeState::down),
                                name_of(NodeState::rejected),    name_of(NodeState::silent),
                                name_of(NodeState::not_allowed), name_of(NodeState::unknown)};
    if (row.of_tier)
        samples.add_states({cluster.name(), row.node}, all, name_of(row.state), {name_of(tier)});
}

void last_answers(const ClusterScrape& cluster, Tier tier, const NodeRow& row, Samples& samples) {
    if (row.last_answer) {
        samples.add({cluster.name(), row.node, name_of(tier)}, to_seconds(*row.last_answer));
    }
}

void versions(const ClusterScrape& cluster, Tier tier, const NodeRow& row, Samples& samples) {
    if (!row.version.empty())
        samples.add({cluster.name(), row.node, name_of(tier), row.version}, 1);
}

std::optional<double> start_time(Tier, const NodeRow& row) {
    return row.started ? std::optional(to_seconds(*row.started)) : std::nullopt;
}

void counts_of_changes(const ClusterScrape& cluster, Samples& samples) {
    const auto& log = cluster.view().changes;
    boost::mp11::mp_for_each<boost::describe::describe_enumerators<cluster::Change::Kind>>(
        [&](auto kind) {
            samples.add({cluster.name(), kind.name},
                        static_cast<double>(log ? log->count(kind.value) : 0));
        });
}

void certificate_ends(const ClusterScrape& cluster, Samples& samples) {
    if (!cluster.view().certificates) return;
    for (const auto& one : cluster.view().certificates->ends)
        samples.add({cluster.name(), one.holder, one.side()}, static_cast<double>(one.first_end));
}

/// Whether the process is announced by any of its names.
std::optional<bool> is_announced(const cluster::ZooKeeperView& zookeeper,
                                 const cluster::Process& process, Monotonic now) {
    auto announced = zookeeper.announced(process.node, now);
    for (const auto& name : process.also) {
        if (announced.value_or(false)) break;
        if (const auto other = zookeeper.announced(name, now)) announced = other;
    }
    return announced;
}

void announced_nodes(const ClusterScrape& cluster, Samples& samples) {
    const auto& zookeeper = cluster.view().zookeeper;
    const auto& druid = cluster.view().druid;
    if (!zookeeper || !druid) return;
    for_each_process_kind(*druid, [&](const auto& nodes) {
        for (const auto& node : nodes) {
            for_each_check(cluster::checks_of<std::decay_t<decltype(node)>>,
                           [&](const auto& check) {
                               if (!check.is_liveness || !check.of(node))
                                   return;  // a master has one for each role
                               samples.add({cluster.name(), node.node, name_of(check.tier)},
                                           is_announced(*zookeeper, node, cluster.now));
                           });
        }
    });
}

}  // namespace

Subject node_metrics() {
    return {
        .title = "Nodes",
        .families =
            {
                {.name = "druid_ha_node_up",
                 .unit = "0 or 1",
                 .labels = of_node_in_tier,
                 .help = "Whether a node answers (1) or is down (0).",
                 .absent = "while it is not known: the node is silent, rejects requests, or denies "
                           "access",
                 .sample = per_node(up)},
                {.name = "druid_ha_node_state",
                 .unit = "0 or 1",
                 .labels = {"druid_cluster", "node", "state", "tier"},
                 .help = "1 for the state that a node is in, 0 for the others: up, leading, "
                         "degraded, down, rejected, silent, not_allowed, unknown.",
                 .sample = each_row(states)},
                {.name = "druid_ha_last_answer_timestamp_seconds",
                 .unit = "seconds",
                 .labels = of_node_in_tier,
                 .help = "When a node, or Druid's database address, last answered any check.",
                 .absent = "before the first answer",
                 .sample = each_row(last_answers)},
                {.name = "druid_ha_query_seconds",
                 .unit = "seconds",
                 .labels = of_node_in_tier,
                 .help = "How long a Historical, Broker or Router takes for a small sample query: "
                         "the median of the last five.",
                 .absent = "while the node answers no sample query",
                 .sample = per_node(query_seconds)},
                {.name = "druid_ha_process_info",
                 .unit = "1",
                 .labels = {"druid_cluster", "node", "tier", "version"},
                 .help = "The version of a process: of Druid, ZooKeeper or a database.",
                 .absent = "until the process has told it",
                 .sample = each_row(versions)},
                {.name = "druid_ha_process_start_time_seconds",
                 .unit = "seconds",
                 .labels = of_node_in_tier,
                 .help = "When a process started: as Druid announces it, or as the agent saw it.",
                 .absent =
                     "if the process is down, or announces no start and is older than the agent",
                 .sample = per_node(start_time)},
                {.name = "druid_ha_changes_total",
                 .kind = Kind::counter,
                 .unit = "changes",
                 .labels = {"druid_cluster", "kind"},
                 .help = "Changes that the agent has seen: process, rules, coordinator_config, "
                         "overlord_config, compaction, lookup, supervisor, data_source.",
                 .sample = each_cluster(counts_of_changes)},
                {.name = "druid_ha_node_announced",
                 .unit = "0 or 1",
                 .labels = of_node_in_tier,
                 .help = "Whether a Druid process is announced in ZooKeeper.",
                 .absent = "while the announcements can't be read, or if it was never announced by "
                           "a known name",
                 .sample = each_cluster(announced_nodes)},
                {.name = "druid_ha_certificate_expiry_timestamp_seconds",
                 .unit = "seconds",
                 .labels = {"druid_cluster", "holder", "side"},
                 .help = "The earliest end in the chain of a node (side `server`), or of the "
                         "agent's own certificate (`client`).",
                 .absent = "without TLS",
                 .sample = each_cluster(certificate_ends)},
            },
    };
}

}  // namespace druidwatch::exporters
