#include <boost/describe/enum_to_string.hpp>

#include "analysis/ingestion/supervisors.hpp"
#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {

namespace {

void supervisor_states(const ClusterScrape& cluster, Samples& samples) {
    for (const auto& one : analysis::supervisors(cluster.view(), cluster.now))
        samples.add({one.known.data_source, cluster.name(), name_of(one.state), one.id}, 1);
}

void times_of_proofs(const ClusterScrape& cluster, Samples& samples) {
    for (const auto& one : analysis::supervisors(cluster.view(), cluster.now)) {
        if (const auto at = one.known.stream ? one.known.stream->proved_at() : std::nullopt)
            samples.add({one.known.data_source, cluster.name(), one.id}, to_seconds(at->wall));
    }
}

auto of_workers(std::optional<std::size_t> cluster::LeaderRequest::* number) {
    return per_cluster([number](const ClusterScrape& cluster) {
        const auto& druid = cluster.view().druid;
        const auto role = cluster::Role::overlord;
        const auto* leader = druid ? druid->sole_leader(role, cluster.now) : nullptr;
        const auto* list = leader ? leader->role(role)->request.current(cluster.now) : nullptr;
        return list ? list->*number : std::nullopt;
    });
}

void worker_states(const ClusterScrape& cluster, Samples& samples) {
    for (const auto& worker : cluster.ingestion.workers)
        samples.add(
            {cluster.name(), worker.node, boost::describe::enum_to_string(worker.state, "")}, 1);
}

auto per_listed_worker(std::size_t analysis::WorkerStatus::* slots) {
    return each_cluster([slots](const ClusterScrape& cluster, Samples& samples) {
        for (const auto& worker : cluster.ingestion.workers) {
            if (worker.state != analysis::WorkerState::lost)
                samples.add({cluster.name(), worker.node}, static_cast<double>(worker.*slots));
        }
    });
}

}  // namespace

Subject ingestion_metrics() {
    constexpr std::string_view unlisted =
        "while it does not list them, or if its task runner has none";
    return {
        .title = "Supervisors and workers",
        .families =
            {
                {.name = "druid_ha_supervisor_state",
                 .unit = "state",
                 .labels = {"datasource", "druid_cluster", "state", "supervisor"},
                 .help = "1, with the state of a supervisor: reading, stopped, not_publishing, "
                         "keeps_no_rows, lost, suspended, completed, unknown or not_watched.",
                 .absent = "for its other states",
                 .sample = each_cluster(supervisor_states)},
                {.name = "druid_ha_ingestion_proved_timestamp_seconds",
                 .unit = "seconds",
                 .labels = {"datasource", "druid_cluster", "supervisor"},
                 .help = "When the offsets last showed that the tasks of a supervisor read all "
                         "partitions.",
                 .absent = "before the first proof, and while the supervisor is suspended",
                 .sample = each_cluster(times_of_proofs)},
                {.name = "druid_ha_workers",
                 .unit = "nodes",
                 .labels = of_cluster,
                 .help = "MiddleManagers and Indexers that the leading Overlord lists.",
                 .absent = unlisted,
                 .sample = of_workers(&cluster::LeaderRequest::workers)},
                {.name = "druid_ha_workers_enabled",
                 .unit = "nodes",
                 .labels = of_cluster,
                 .help =
                     "Workers of the leading Overlord that are neither disabled nor blacklisted.",
                 .absent = unlisted,
                 .sample = of_workers(&cluster::LeaderRequest::usable_workers)},
                {.name = "druid_ha_worker_state",
                 .unit = "state",
                 .labels = {"druid_cluster", "node", "state"},
                 .help = "1, with the state of a worker as the leading Overlord sees it: enabled, "
                         "disabled, blacklisted, unreachable or lost.",
                 .absent = "for its other states",
                 .sample = each_cluster(worker_states)},
                {.name = "druid_ha_worker_slots",
                 .unit = "slots",
                 .labels = of_node,
                 .help = "How many tasks a worker can run at once.",
                 .absent = "while the leading Overlord does not list it",
                 .sample = per_listed_worker(&analysis::WorkerStatus::slots)},
                {.name = "druid_ha_worker_slots_used",
                 .unit = "slots",
                 .labels = of_node,
                 .help = "Slots of a worker that its tasks hold.",
                 .absent = "while the leading Overlord does not list it",
                 .sample = per_listed_worker(&analysis::WorkerStatus::used_slots)},
                {.name = "druid_ha_task_slots_free",
                 .unit = "slots",
                 .labels = of_cluster,
                 .help = "Slots that a new task can get. Only enabled workers count.",
                 .absent = "while no worker is known",
                 .sample = per_cluster(
                     [](const ClusterScrape& cluster) { return cluster.ingestion.free_slots(); })},
            },
    };
}

}  // namespace druidwatch::exporters
