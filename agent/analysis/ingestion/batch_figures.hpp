#pragma once

#include "analysis/gap.hpp"
#include "cluster/druid/druid_view.hpp"

namespace druidwatch::analysis {

/// The gap if Druid refuses the agent the tasks of some data sources.
std::optional<Gap> unwatched_batch_jobs(const cluster::DruidView& druid);

}  // namespace druidwatch::analysis
