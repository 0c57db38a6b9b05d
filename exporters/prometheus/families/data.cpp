#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"
#include "invariants/data/room.hpp"
#include "invariants/data/segments.hpp"

namespace druidwatch::exporters {

namespace {

using cluster::DataSource;
using invariants::data::DataTier;
using invariants::data::TierRoom;

/// One value for each data source, while the count is valid.
auto per_data_source(auto value) {
    return each_cluster([value](const ClusterScrape& cluster, Samples& samples) {
        const auto& druid = cluster.view().druid;
        if (!druid || invariants::data::why_count_is_stale(*druid, cluster.now)) return;
        for (const auto& [name, source] : druid->data->sources)
            samples.add({name, cluster.name()}, std::invoke(value, source));
    });
}

auto per_data_tier(auto value) {
    return each_cluster([value](const ClusterScrape& cluster, Samples& samples) {
        const auto& druid = cluster.view().druid;
        if (!druid || invariants::data::why_count_is_stale(*druid, cluster.now)) return;
        for (const auto& tier : invariants::data::data_tiers(cluster.facts))
            samples.add({cluster.name(), tier.name}, std::invoke(value, tier));
    });
}

auto per_tier_room(double TierRoom::* value) {
    return each_cluster([value](const ClusterScrape& cluster, Samples& samples) {
        const auto& druid = cluster.view().druid;
        if (!druid || invariants::data::why_count_is_stale(*druid, cluster.now)) return;
        for (const auto& [tier, room] : invariants::data::room_of_tiers(*druid->data))
            samples.add({cluster.name(), tier}, room.*value);
    });
}

void add_incomplete_data(const ClusterScrape& cluster, Samples& samples) {
    const auto& druid = cluster.view().druid;
    if (!druid || invariants::data::why_count_is_stale(*druid, cluster.now)) return;
    std::set<std::string_view> incomplete;
    for (const auto& [row, verdicts] : cluster.snapshot.evaluated) {
        if (row->id.name != "SegmentsUnavailable") continue;
        for (const auto& one : verdicts)
            incomplete.insert(one.data_sources.begin(), one.data_sources.end());
    }
    for (const auto& [name, source] : druid->data->sources)
        samples.add({name, cluster.name()}, incomplete.contains(name));
}

std::optional<double> time_of_count(const ClusterScrape& cluster) {
    const auto& druid = cluster.view().druid;
    if (!druid || !druid->data->counted_at) return {};
    return to_seconds(druid->data->counted_at->wall);
}

}  // namespace

Subject data_metrics() {
    const LabelNames of_source{"datasource", "druid_cluster"};
    const LabelNames of_druid_tier{"druid_cluster", "druid_tier"};
    constexpr std::string_view stale = "while there is no valid count";
    constexpr std::string_view before_run =
        "after a change until the Coordinator's duties have run, and while they are paused";
    return {
        .title = "Segments and Historicals",
        .families =
            {
                {.name = "druid_ha_segments_loaded_ratio",
                 .unit = "ratio",
                 .labels = of_source,
                 .help = "Share of the used segments that a server has loaded. Rules without "
                         "replicas lower it, too.",
                 .absent = stale,
                 .sample = per_data_source(
                     [](const DataSource& source) { return source.percent / 100; })},
                {.name = "druid_ha_segments_unavailable",
                 .unit = "segments",
                 .labels = of_source,
                 .help = "Segments that should have a replica and have none. New segments count "
                         "until they are loaded, so alert on druid_ha_data_incomplete instead.",
                 .absent = before_run,
                 .sample = per_data_source(&DataSource::unavailable)},
                {.name = "druid_ha_data_incomplete",
                 .unit = "0 or 1",
                 .labels = of_source,
                 .help = "Whether queries lack segments that were lost with a Historical, or that "
                         "Druid fails to load. New segments that wait for their turn do not count.",
                 .absent = stale,
                 .sample = each_cluster(add_incomplete_data)},
                {.name = "druid_ha_segment_copies_missing",
                 .unit = "copies",
                 .labels = of_source,
                 .help = "Missing replicas of available segments. Tiers that never had enough "
                         "Historicals do not count.",
                 .absent = before_run,
                 .sample = per_data_source(&DataSource::missing_replicas)},
                {.name = "druid_ha_segments_counted_timestamp_seconds",
                 .unit = "seconds",
                 .labels = of_cluster,
                 .help = "When the Coordinator last counted the loaded segments.",
                 .absent = "before the first count",
                 .sample = per_cluster(time_of_count)},
                {.name = "druid_ha_historicals_serving",
                 .unit = "nodes",
                 .labels = of_druid_tier,
                 .help = "Historicals of a tier of Druid that the Coordinator lists and that are "
                         "not down.",
                 .absent = stale,
                 .sample = per_data_tier(&DataTier::serving)},
                {.name = "druid_ha_data_headroom",
                 .unit = "nodes",
                 .labels = of_druid_tier,
                 .help = "How many Historicals of a tier of Druid may fail before a segment has no "
                         "replica. Negative if segments were lost.",
                 .absent = "while it is not known, or if no rule uses the tier",
                 .sample = per_data_tier(&DataTier::headroom)},
                {.name = "druid_ha_tier_used_bytes",
                 .unit = "bytes",
                 .labels = of_druid_tier,
                 .help = "Size of the segments on the Historicals of a tier of Druid, without "
                         "clones and decommissioning servers.",
                 .absent = stale,
                 .sample = per_tier_room(&TierRoom::used)},
                {.name = "druid_ha_tier_capacity_bytes",
                 .unit = "bytes",
                 .labels = of_druid_tier,
                 .help = "Sum of `maxSize` of the Historicals of a tier of Druid, without clones "
                         "and decommissioning servers.",
                 .absent = stale,
                 .sample = per_tier_room(&TierRoom::capacity)},
                {.name = "druid_ha_tier_lacking_bytes",
                 .unit = "bytes",
                 .labels = of_druid_tier,
                 .help =
                     "Room that the other Historicals lack for the replicas of the largest one.",
                 .absent = stale,
                 .sample = per_tier_room(&TierRoom::lacking)},
            },
    };
}

}  // namespace druidwatch::exporters
