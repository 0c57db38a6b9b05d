#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants::data {

/// The hold of missing replicas if no Historical is absent. An absent one gets time to restart.
inline constexpr milliseconds unloaded_replicas_hold = 4min;
/// The hold of waiting segments if no Historical has loaded anything for minutes.
inline constexpr milliseconds stopped_loading_hold = 15s;

/// SegmentsUnavailable of the Historicals: segments went with one of them, or none is left.
Verdict segments_lost(const Facts& facts);
/// SegmentsUnavailable of the Coordinator: segments are missing for another reason.
Verdict segments_not_loaded(const cluster::ClusterView& view, Monotonic now);
Verdict under_replicated(const cluster::ClusterView& view, Monotonic now);
/// No verdict until the Coordinator has listed Historicals.
Verdicts load_queue_stuck(const cluster::ClusterView& view, Monotonic now);

/// Why the last count of segments proves nothing now, with its age; nullopt if it is valid.
std::optional<std::string> why_count_is_stale(const cluster::DruidView& druid, Monotonic now);

/// One of Druid's tiers of Historicals.
struct DataTier {
    std::string name;
    int serving = 0;

    bool is_used = false;           ///< a rule puts replicas there
    std::optional<int> headroom{};  ///< as in `Headroom`
};

std::vector<DataTier> data_tiers(const Facts& facts);

/// Whether the cluster has segments that Historicals should serve. Only then has it a headroom.
bool has_data(const cluster::DruidView& druid);
/// The lowest headroom of the tiers that are used.
std::optional<int> data_headroom(const Facts& facts);

}  // namespace druidwatch::invariants::data
