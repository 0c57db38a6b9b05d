#pragma once

// Why queries of data are not watched, and what a person can do about that.

#include "analysis/gap.hpp"
#include "cluster/druid/druid_view.hpp"

namespace druidwatch::analysis {

/// For queries that the agent does not send, because they may reach virtual storage.
Gap gap_of_storage(std::string what, const cluster::DruidView& druid);

}  // namespace druidwatch::analysis
