#pragma once

#include "analysis/gap.hpp"
#include "cluster/druid/druid_view.hpp"

namespace druidwatch::analysis {

/// The Overlord's request to an idle worker is answered only after three minutes. So a shorter
/// silence means nothing.
inline constexpr milliseconds worker_silent_after = 4min;

/// The workers that this leading Overlord lists, but gets no answer from.
std::vector<std::string> unreachable_workers(const cluster::Master& leader, Monotonic now);

/// The gap if the leading Overlord has workers, and does not tell whether it reaches them.
std::optional<Gap> unwatched_contact_with_workers(const cluster::DruidView& druid, Monotonic now);

/// Why the workers can take no task, as a clause: "all workers are full". Empty if they can.
std::string why_workers_take_no_task(const cluster::Master& leader, Monotonic now);

}  // namespace druidwatch::analysis
