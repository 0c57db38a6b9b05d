#include "analysis/ingestion/batch_figures.hpp"

#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/figures.hpp"
#include "cluster/ingestion/arrival_schedule.hpp"

namespace druidwatch::analysis {
namespace {

/// `wall_time` counts from the agent's start, and the clock may have been set since then.
WallTime wall_time_by_last_list(const cluster::ClusterView& view, Monotonic now) {
    auto newest = view.started;
    for (const auto& master : view.druid->masters) {
        const auto* list = master.tasks.last_answer();
        if (list && list->asked.mono > newest.mono) newest = list->asked;
    }
    return (newest + (now - newest.mono)).wall;
}

}  // namespace

ByDataSource<BatchFigures> batch_figures(const cluster::ClusterView& view, Monotonic now) {
    if (!view.druid) return {};
    const auto wall = wall_time_by_last_list(view, now);
    if (!view.druid->arrivals->has_list_near(wall)) return {};
    ByDataSource<BatchFigures> all;
    for (const auto& [name, arrival] : view.druid->arrivals->sources) {
        const bool is_proved = arrival.last && arrival.is_followed &&
                               !is_lateness_unproved(*view.druid, name, view.started.wall, wall);
        if (!is_proved && arrival.failures.empty()) continue;
        all[name] = {.last_arrival = is_proved ? arrival.last : std::nullopt,
                     .failed_since = arrival.failures.size(),
                     .last_error = arrival.last_error};
    }
    return all;
}

std::optional<Gap> unwatched_batch_jobs(const cluster::DruidView& druid) {
    std::vector<std::string> names;
    for (const auto& [name, arrival] : druid.arrivals->sources) {
        if (arrival.is_refused) names.push_back(name);
    }
    if (names.empty()) return {};
    return Gap{"the batch jobs of " + enumerate_some(std::move(names)), Remedy::read_data,
               "no READ on the data source"};
}

}  // namespace druidwatch::analysis
