#include "exporters/prometheus/scrape.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {
namespace {

void durations(const Scrape& scrape, Samples& samples) {
    for (const auto& cluster : scrape.clusters) {
        for (const auto& one : cluster.snapshot.counters.answer_times) {
            samples.add({cluster.name(), one.check, name_of(one.tier)}, one.duration);
        }
    }
}

/// Every reason has a series from the start, with 0.
void failures(const Scrape& scrape, Samples& samples) {
    const auto& counted = scrape.snapshot.counters.failures;
    for (const auto reason : all_reasons) {
        const auto seen = counted.find(std::string(name_of(reason)));
        samples.add({name_of(reason)},
                    seen == counted.end() ? 0 : static_cast<double>(seen->second));
    }
}

auto count_of(std::uint64_t watch::Counters::* counter) {
    return [counter](const Scrape& scrape, Samples& samples) {
        samples.add({}, static_cast<double>(scrape.snapshot.counters.*counter));
    };
}

}  // namespace

Subject watched_probe_metrics() {
    return {.title = "Answers",
            .families = {
                {.name = "druid_ha_probe_duration_seconds",
                 .kind = Kind::histogram,
                 .unit = "seconds",
                 .labels = {"druid_cluster", "question", "tier"},
                 .help = "How long the answer to a check took.",
                 .absent = "before the first answer",
                 .sample = durations},
            }};
}

Subject probe_metrics() {
    return {
        .title = "Checks",
        .about = About::agent,
        .families =
            {
                {.name = "druidwatch_probes_total",
                 .kind = Kind::counter,
                 .unit = "checks",
                 .help = "Checks that have run.",
                 .sample = count_of(&watch::Counters::probes)},
                {.name = "druidwatch_probe_failures_total",
                 .kind = Kind::counter,
                 .unit = "checks",
                 .labels = {"reason"},
                 .help = "Checks that got no answer, by reason.",
                 .sample = failures},
                {.name = "druidwatch_missed_rounds_total",
                 .kind = Kind::counter,
                 .unit = "rounds",
                 .help = "Rounds that could not start in time, and rounds without an answer while "
                         "the agent got no CPU time.",
                 .sample = count_of(&watch::Counters::missed_rounds)},
                {.name = "druidwatch_evaluations_total",
                 .kind = Kind::counter,
                 .unit = "evaluations",
                 .help = "How often the agent has checked the invariants of a cluster.",
                 .sample = count_of(&watch::Counters::evaluations)},
            },
    };
}

}  // namespace druidwatch::exporters
