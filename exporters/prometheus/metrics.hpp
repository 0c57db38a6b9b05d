#pragma once

#include <string>

#include "exporters/process_usage.hpp"
#include "exporters/prometheus/family.hpp"
#include "exporters/prometheus/scrape.hpp"
#include "watch/snapshot.hpp"

/// These functions write metrics in Prometheus's text format 0.0.4, ordered by their names.
namespace druidwatch::exporters {

/// Writes all metrics, at the time of the snapshot. What was not known then is left out: a scrape
/// must never show an old value as a new one.
std::string write_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage);
/// The same, in parts.
void write_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage,
                   const TakeLines& take, TextCache* cache = nullptr);

/// Writes only the metrics of the agent and its process. Use this if the snapshot is too old,
/// because its values about the clusters may be wrong by then.
std::string write_agent_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage);

/// Writes the `process_*` metrics, which every Prometheus client library has.
std::string write_process_metrics(const ProcessUsage& usage);

/// Writes the metrics for /probe: the result of the probe, and the metrics of the node. For
/// `snapshot`, the agent asked only this node.
std::string write_probe_metrics(const watch::Snapshot& snapshot, const ProbeOutcome& outcome);

}  // namespace druidwatch::exporters
