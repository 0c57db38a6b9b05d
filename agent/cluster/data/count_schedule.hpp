#pragma once

#include "cluster/druid/druid_view.hpp"

namespace druidwatch::cluster {

/// How long the Coordinator may take to count its segments.
inline constexpr milliseconds count_timeout = 20s;

/// After the Coordinator has gone over its segments for 1 s, the next such request waits for 150 s.
/// That is 0.7 % of a core. The other requests need the rest of 1 %.
inline constexpr int pause_per_cost = 150;

/// Returns the check about the data that the leading Coordinator should get now; else nullptr.
///
/// No request counts segments at a constant cost. So the agent follows the cheap list of servers,
/// counts when that changes, and else waits in proportion to the time that the last counts took.
const CheckInfo* due_data_check(const DruidView& view, const Master& leader, Monotonic now);

/// The same for the checks that `SizeHistory` needs. Commands have no past, and leave them out.
const CheckInfo* due_check_of_sizes(const DruidView& view, const Master& leader, Monotonic now);

/// Whether there are data sources, and their sizes will come within `count_timeout`. The sizes take
/// several times as long as a count.
bool may_ask_for_sizes(const Master& leader);

/// The time between two counts while nothing changes.
Monotonic::duration count_interval(const DataState& data, const Master& leader);

/// Whether the numbers of the last run of the duties are still true: the run has ended lately, and
/// no Historical has come, left or lost its disk since. Each run begins by making one load queue
/// for each Historical, so the queues show which ones it has counted.
bool is_last_run_current(const Master& leader, Instant now);
/// Whether the Coordinator has run its rules within two periods. False before Druid 32.
bool has_run_lately(const Master& leader, Instant now);

/// If no replica is missing, every segment that the rules want is loaded. Returns the answers to
/// `loadstatus` and `loadstatus?simple` that say this; nullopt if `missing` does not prove it.
std::optional<std::pair<LoadedShares, UnavailableSegments>> counts_implied_by(
    const MissingReplicaCounts& missing);

}  // namespace druidwatch::cluster
