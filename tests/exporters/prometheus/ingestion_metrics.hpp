#pragma once

#include "exporters/prometheus/scrape.hpp"
#include "exporters/prometheus/subjects.hpp"
#include "support/ingestion_example.hpp"
#include "support/story.hpp"

namespace druidwatch::test {

/// The metrics of a chapter, for a healthy cluster with the figures of `ingestion_example`.
inline std::string metrics_of_example(const exporters::Subject& subject) {
    const auto snapshot = story("healthy").until(1s).snapshot();
    auto scrape = exporters::scrape_of(snapshot);
    scrape.clusters.front().ingestion = ingestion_example(WallTime(1000h));
    std::string text;
    const exporters::TakeLines take = [&](std::string_view lines) { text += lines; };
    const config::OwnLabels none;
    for (const auto& family : subject.families) {
        exporters::Samples samples(family, none, take);
        family.sample(scrape, samples);
        samples.flush();
    }
    return text;
}

}  // namespace druidwatch::test
