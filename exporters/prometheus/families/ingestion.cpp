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
                         "lost, suspended, completed, unknown or not_watched.",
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
            },
    };
}

}  // namespace druidwatch::exporters
