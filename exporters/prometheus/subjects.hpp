#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "exporters/prometheus/family.hpp"

namespace druidwatch::exporters {

/// What a metric is about. This decides when it may be shown.
enum class About {
    watched,  ///< only while the snapshot is fresh
    agent,    ///< always, however old the snapshot is
    process,  ///< also before the first snapshot
    probe,    ///< in the answer of /probe, not of /metrics
};

/// A group of families: one chapter of METRICS.md.
struct Subject {
    std::string_view title;
    About about = About::watched;
    std::vector<Family> families;
    std::string_view introduction{};
};

/// All metrics, each once.
std::span<const Subject> subjects();

Subject availability_metrics();
Subject node_metrics();
Subject leader_metrics();
Subject latch_metrics();
Subject zookeeper_metrics();
Subject replication_metrics();
Subject metadata_metrics();
Subject druid_metrics();
Subject data_metrics();
Subject data_source_metrics();
Subject ingestion_metrics();
Subject named_query_metrics();
Subject watched_probe_metrics();
Subject probe_metrics();
Subject agent_metrics();
Subject notification_metrics();
Subject history_metrics();
Subject process_metrics();
Subject single_probe_metrics();

}  // namespace druidwatch::exporters
