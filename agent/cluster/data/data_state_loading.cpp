// What `DataState` concludes from the sizes and the load queues of the Historicals.

#include "cluster/data/data_state.hpp"

namespace druidwatch::cluster {

void DataState::follow_queues(const SharedList<std::string>& loading, Monotonic asked) {
    for (auto& [name, server] : servers) {
        if (!std::ranges::binary_search(loading, name)) {
            server.queued_since.reset();
        } else if (!server.queued_since) {
            server.queued_since = asked;
        }
    }
}

/// A Historical may load one segment and drop another one between two lists. So only sizes that do
/// not change at all show the stop. A drop does not end the stop.
void DataState::follow_stop_of_loading(Monotonic asked) {
    const auto all = sources | std::views::values;
    if (std::ranges::none_of(all, &DataSource::is_stalled)) is_loading_stopped = false;
    const auto is_still = [&](const DataServer& one) {
        return asked - one.resized_at >= patience();
    };
    // No rule wants a replica of an overshadowed segment, and no further segment gets overshadowed
    // while nothing is loaded.
    const auto lacks_wanted_segments = [&](const DataSource& one) {
        return one.is_stalled() && one.unavailable > 0 &&
               (one.reported_replicas > 0 ||
                static_cast<double>(*one.unavailable) > one.unloaded_segments.lowest({}, asked));
    };
    if (std::ranges::any_of(all, lacks_wanted_segments) && !has_loss() &&
        std::ranges::any_of(servers | std::views::values, &DataServer::is_listed) &&
        std::ranges::all_of(servers | std::views::values, is_still))
        is_loading_stopped = true;
}

ByDruidTier<std::int64_t> DataState::loadable_replicas(const DataSource& source) const {
    ByDruidTier<std::int64_t> loadable;
    if (!source.missing_by_tier) return loadable;
    for (const auto& [tier, count] : *source.missing_by_tier) {
        if (count > 0 && can_hold_all_replicas(tier, source)) loadable[tier] = count;
    }
    return loadable;
}

void DataState::follow_progress_of_tiers(Monotonic asked) {
    ByDruidTier<std::int64_t> missing;
    for (const auto& source : sources | std::views::values) {
        for (const auto& [tier, count] : loadable_replicas(source)) missing[tier] += count;
    }
    std::erase_if(progress_, [&](const auto& one) { return !missing.contains(one.first); });
    for (const auto& [tier, count] : missing) progress_[tier].update(count, asked, patience());
}

bool DataState::waits_in_filling_tiers(const DataSource& source) const {
    const auto missing = loadable_replicas(source);
    return !missing.empty() &&
           std::ranges::all_of(missing | std::views::keys, [&](const std::string& tier) {
               return progress_.contains(tier) && progress_.at(tier).falls();
           });
}

bool DataState::takes_segments(const std::string& name) const {
    const auto& server = servers.at(name);
    const bool is_full =
        server.max_bytes > 0 && static_cast<double>(server.bytes) >=
                                    too_full_to_load * static_cast<double>(server.max_bytes);
    return server.is_listed && !is_full && !is_clone(name) &&
           std::ranges::count(config.decommissioning, name) == 0;
}

Loading::Pace DataState::pace_in(const std::string& tier, int needed, Monotonic now) const {
    const auto lately = now - patience() / 2;
    int with_room = 0;
    int changed = 0;
    int busy = 0;
    for (const auto& [name, server] : servers) {
        if (server.tier != tier) continue;
        if (takes_segments(name)) ++with_room;
        if (server.resized_at > lately) ++changed;
        if (server.queued_since.value_or(now) <= lately && !server.is_queue_stuck(now)) ++busy;
    }
    if (2 * busy > with_room) return Loading::Pace::busy;
    return changed >= needed ? Loading::Pace::steady : Loading::Pace::none;
}

/// The first replica may go to any tier of the rules.
Loading::Pace DataState::pace_of_segments(const DataSource& source, Monotonic now) const {
    auto pace = Loading::Pace::none;
    if (source.percent == 100) return pace;
    for (const auto& [tier, size] : most_servers) {
        if (source.rules.empty() || source.most_replicas_in(tier) > 0)
            pace = std::max(pace, pace_in(tier, 1, now));
    }
    return pace;
}

/// If each run loads five segments and finds five new ones, the count is always 5. But the share
/// shows this: it falls and rises between the runs, and the data source grows.
double DataState::new_segments_per_run(const DataSource& source, Monotonic now) const {
    const auto& share = source.unloaded_share;
    if (share.is_empty()) return 0;
    const auto half = patience() / 2;
    const auto earlier = share.lowest(now - 2 * half, now - half);
    const auto later = share.lowest(now - half, now);
    const auto waiting = source.unloaded_segments.lowest(now - 2 * half, now);
    const auto loaded = waiting * share.largest_turnover(now - 2 * half) / later;
    // If 5 segments were 5 % and are 4 % now, the data source has grown from 100 to 125.
    const auto added = 100 * waiting * (1 / later - 1 / earlier);
    // A task serves its segment until the hand-off, so that segment never waits.
    const auto hand_offs = static_cast<double>(
        std::min(source.missing_replicas.value_or(0) / source.fewest_replicas(), tasks_));
    return std::max(loaded, added * period_ / half - hand_offs);
}

/// In a hand-off, only a task has the segment. Druid then reports the segment as available, and
/// its replicas as missing (SegmentReplicaCountMap.java).
Loading DataState::loading_of_replicas(const DataSource& source, Monotonic now) const {
    Loading loading{.pace = Loading::Pace::busy};
    for (const auto& [tier, count] : loadable_replicas(source)) {
        const auto wanted = source.most_replicas_in(tier);
        loading.pace = std::min(loading.pace, pace_in(tier, wanted, now));
        if (tasks_ > 0) loading.new_per_run += wanted;
    }
    if (loading.pace == Loading::Pace::none) loading.new_per_run = 0;
    return loading;
}

}  // namespace druidwatch::cluster
