#include "simulation/other_holds.hpp"

#include <fmt/format.h>

#include "simulation/model/random.hpp"
#include "simulation/trace.hpp"

namespace druidwatch::simulation {

OtherHolds::OtherHolds(std::uint64_t seed, Report& report) : report_(report) {
    Random random(seed);
    constexpr milliseconds times[] = {0s, 7s, 10min};
    other_settings_.flap_damping = {.fires = 2, .calm = random.one_of(times)};
    for (const auto& row : invariants::catalog())
        other_settings_.overrides.push_back({.alert = invariants::alert_name(row.id.name),
                                             .match = {{"tier", std::string(name_of(row.id.tier))}},
                                             .hold = random.one_of(times)});
}

void OtherHolds::take(const watch::SnapshotPtr& snapshot, const watch::InputEvents& inputs) {
    // After a restart, both begin without alerts: remembered alerts may change verdicts.
    if (std::exchange(started_, snapshot->started) != snapshot->started) {
        const auto& config = *snapshot->config;
        own_.emplace(config.clusters.front(), config.global, config.alerting, *started_);
        other_.emplace(config.clusters.front(), config.global, other_settings_, *started_);
    }
    for (auto* state : {&*own_, &*other_}) {
        for (const auto& event : inputs) state->apply(event.input, event.at);
        state->evaluate(snapshot->taken);
    }
    const auto own = lines_of(own_->evaluated());
    const auto other = lines_of(other_->evaluated());
    const auto [first, second] = std::ranges::mismatch(own, other);
    if (first == own.end() && second == other.end()) return;
    const auto now = std::chrono::duration_cast<Time>(snapshot->taken.wall - story_begins);
    const auto& [subject, text] = first == own.end() ? *second : *first;
    report_.complain(now, fmt::format("other holds change a verdict at {}, near {}: {}",
                                      clock_time(now), subject, text));
}

}  // namespace druidwatch::simulation
