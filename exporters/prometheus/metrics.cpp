#include "exporters/prometheus/metrics.hpp"

#include <algorithm>

#include "exporters/prometheus/subjects.hpp"
#include "exporters/prometheus/text_cache.hpp"

namespace druidwatch::exporters {
namespace {

struct Declared {
    About about;
    const Family* family;
};

std::vector<Declared> families_by_name() {
    std::vector<Declared> all;
    for (const auto& subject : subjects()) {
        for (const auto& family : subject.families) all.push_back({subject.about, &family});
    }
    std::ranges::sort(all, {}, [](const Declared& one) { return one.family->name; });
    return all;
}

/// Writes the families for which `is_wanted(about, family)` is true.
template <class IsWanted>
void write_families(const Scrape& scrape, IsWanted is_wanted, const TakeLines& take,
                    TextCache* cache = nullptr) {
    static const auto all = families_by_name();
    const auto& config = scrape.snapshot.config;
    const auto own = config ? config::OwnLabels(*config) : config::OwnLabels();
    if (cache) cache->begin_scrape(own);
    for (const auto& [about, family] : all) {
        if (!is_wanted(about, *family)) continue;
        Samples samples(*family, own, take, cache);
        family->sample(scrape, samples);
        samples.flush();
    }
}

template <class IsWanted>
std::string write_families(const Scrape& scrape, IsWanted is_wanted) {
    std::string text;
    write_families(scrape, is_wanted, [&](std::string_view lines) { text += lines; });
    return text;
}

/// Whether the metric needs only the answers of one node. An invariant also needs those of other
/// nodes, and /probe does not ask them. So metrics about invariants and their alerts are left out.
bool needs_one_node(const Family& declared) {
    const auto has = [&](std::string_view label) {
        return std::ranges::find(declared.labels, label) != declared.labels.end();
    };
    return has("node") && !has("invariant");
}

}  // namespace

void write_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage,
                   const TakeLines& take, TextCache* cache) {
    auto scrape = scrape_of(snapshot);
    scrape.usage = usage;
    write_families(
        scrape, [](About about, const Family&) { return about != About::probe; }, take, cache);
}

std::string write_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage) {
    std::string text;
    text.reserve(256 * 1024);  // enough for a usual cluster
    write_metrics(snapshot, usage, [&](std::string_view lines) { text += lines; });
    return text;
}

std::string write_agent_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage) {
    const Scrape scrape{.snapshot = snapshot, .clusters = {}, .usage = usage};
    return write_families(scrape, [](About about, const Family&) {
        return about == About::agent || about == About::process;
    });
}

std::string write_process_metrics(const ProcessUsage& usage) {
    const watch::Snapshot none;
    const Scrape scrape{.snapshot = none, .clusters = {}, .usage = usage};
    return write_families(scrape,
                          [](About about, const Family&) { return about == About::process; });
}

std::string write_probe_metrics(const watch::Snapshot& snapshot, const ProbeOutcome& outcome) {
    auto scrape = scrape_of(snapshot);
    scrape.probed = outcome;
    return write_families(scrape, [](About about, const Family& family) {
        return about == About::probe || (about == About::watched && needs_one_node(family));
    });
}

}  // namespace druidwatch::exporters
