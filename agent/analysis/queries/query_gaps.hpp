#pragma once

// Why queries of data are not watched, and what a person can do about that.

#include "analysis/gap.hpp"
#include "cluster/druid/druid_view.hpp"

namespace druidwatch::analysis {

/// For queries that the agent does not send, because they may reach virtual storage.
Gap gap_of_storage(std::string what, const cluster::DruidView& druid);

/// For queries that were not run. `for_rights` is the remedy if Druid has answered 403.
Gap gap_of_refusal(std::string what, const cluster::DataQuery& refusal, Remedy for_rights,
                   const cluster::DruidView& druid);

}  // namespace druidwatch::analysis
