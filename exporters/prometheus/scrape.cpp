#include "exporters/prometheus/scrape.hpp"

namespace druidwatch::exporters {

Scrape scrape_of(const watch::Snapshot& snapshot) {
    Scrape scrape{.snapshot = snapshot, .clusters = {}};
    const auto now = snapshot.taken.mono;
    scrape.clusters.reserve(snapshot.clusters.size());
    for (const auto& cluster : snapshot.clusters) {
        analysis::Facts facts(cluster.view, now);
        auto tiers = node_rows(facts);
        scrape.clusters.push_back(
            {cluster, std::move(tiers), ingestion_rows(cluster.view, now), std::move(facts), now});
    }
    return scrape;
}

}  // namespace druidwatch::exporters
