#pragma once

#include "analysis/ingestion/data_sources.hpp"
#include "invariants/evaluation.hpp"

/// The rules of DataLate. A verdict's node is the name of a data source.
namespace druidwatch::invariants::late_data {

/// For the limits with `severity: critical`.
Verdicts critical(const cluster::ClusterView& view, Monotonic now);
/// For the other limits, and for each stream that falls behind.
Verdicts warning(const cluster::ClusterView& view, Monotonic now);

/// What both rules make of the statuses.
Verdicts verdicts_of(const cluster::DruidView& druid, std::span<const DataSourceStatus> statuses,
                     Severity severity, WallTime now);

/// Updates `DruidView::found_late`.
void remember(cluster::DruidView& druid, const Evaluation& evaluation, Monotonic now);

}  // namespace druidwatch::invariants::late_data
