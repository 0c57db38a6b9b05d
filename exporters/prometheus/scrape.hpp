#pragma once

#include <optional>
#include <vector>

#include "analysis/facts.hpp"
#include "exporters/process_usage.hpp"
#include "exporters/rows/ingestion_rows.hpp"
#include "exporters/rows/node_rows.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

/// A cluster of a snapshot, with values that several families need.
struct ClusterScrape {
    const watch::ClusterSnapshot& snapshot;
    std::vector<TierRows> tiers;
    IngestionRows ingestion;
    analysis::Facts facts;
    Monotonic now;

    const cluster::ClusterView& view() const { return snapshot.view; }
    const std::string& name() const { return snapshot.view.name; }
};

/// The result of a single probe.
struct ProbeOutcome {
    bool success = false;
    milliseconds took{};
};

/// Everything that the samples of one scrape are taken from, at one moment.
struct Scrape {
    const watch::Snapshot& snapshot;
    std::vector<ClusterScrape> clusters;
    ProcessUsage usage{};
    std::optional<ProbeOutcome> probed{};
};

/// The result refers to `snapshot`.
Scrape scrape_of(const watch::Snapshot& snapshot);

}  // namespace druidwatch::exporters
