#include "cluster/ingestion/arrival_schedule.hpp"

#include <algorithm>
#include <ranges>
#include <set>

namespace druidwatch::cluster {
namespace {

constexpr milliseconds history_read_every = 1h;
/// Then a success that is in no list ends the alert soon.
constexpr milliseconds late_history_read_every = 5min;
constexpr milliseconds oldest_success = 24h * 366;

/// The most urgent one comes first.
enum class Urgency { named_job, named_history, job, first_history, next_history };

struct Ranked {
    Urgency urgency;
    WallTime due_since;
    ArrivalRequest request;
};

const Arrival& arrival_of(const DruidView& druid, const std::string& data_source) {
    static const Arrival unknown;
    const auto found = druid.arrivals->sources.find(data_source);
    return found == druid.arrivals->sources.end() ? unknown : found->second;
}

bool is_named(const DruidView& druid, const std::string& data_source) {
    const auto* limits = druid.limits_of(data_source);
    return (limits && limits->max_age) || std::ranges::count(druid.data_sources, data_source) > 0;
}

/// nullopt if it is not beyond its `max_age`.
std::optional<WallTime> late_since(const DruidView& druid, const std::string& data_source,
                                   WallTime now) {
    const auto* limits = druid.limits_of(data_source);
    const auto last = arrival_of(druid, data_source).last;
    if (!limits || !limits->max_age || !last || now < *last + *limits->max_age) return {};
    return *last + *limits->max_age;
}

/// The history of a stream is full of its own tasks, so it is read only if the file names it, or
/// if it has had a batch job.
std::set<std::string> sources_with_history(const DruidView& druid) {
    std::set<std::string> names(druid.data_sources.begin(), druid.data_sources.end());
    for (const auto& name : druid.data->sources | std::views::keys) names.insert(name);
    for (const auto& supervisor : druid.ingestion->supervisors | std::views::values) {
        if (!is_named(druid, supervisor.data_source)) names.erase(supervisor.data_source);
    }
    for (const auto& [name, arrival] : druid.arrivals->sources) {
        if (arrival.last || !arrival.failures.empty()) names.insert(name);
    }
    return names;
}

Ranked next_history(const DruidView& druid, const std::string& name, WallTime started,
                    WallTime now) {
    const auto& arrival = arrival_of(druid, name);
    const auto read_at = arrival.history_read_at;
    // A job that was open at the last reading is in `open_jobs`, or was created shortly before.
    const ArrivalRequest request{
        .data_source = name,
        .created_since = arrival.is_followed && read_at ? *read_at - 1h : now - oldest_success};
    if ((!read_at && is_named(druid, name)) || is_lateness_unproved(druid, name, started, now))
        return {Urgency::named_history, read_at.value_or(WallTime()), request};
    if (!read_at)
        return {arrival.is_followed ? Urgency::next_history : Urgency::first_history,
                std::min(started, now), request};
    const bool is_late = arrival.is_followed && late_since(druid, name, now);
    return {Urgency::next_history,
            *read_at + (is_late ? late_history_read_every : history_read_every), request};
}

}  // namespace

bool is_lateness_unproved(const DruidView& druid, const std::string& data_source, WallTime started,
                          WallTime now) {
    const auto since = late_since(druid, data_source, now);
    // After the clock was set back, the start is in the future.
    const auto needed = started <= now ? std::max(since, std::optional(started)) : since;
    return since && arrival_of(druid, data_source).history_read_at < needed;
}

std::vector<ArrivalRequest> due_arrival_requests(const DruidView& druid, WallTime started,
                                                 WallTime now) {
    if (!druid.arrivals->has_list_near(now)) return {};
    std::vector<Ranked> due;
    for (const auto& [id, job] : druid.arrivals->open_jobs) {
        if (job.is_listed) continue;
        due.push_back({is_named(druid, job.data_source) ? Urgency::named_job : Urgency::job,
                       job.seen_at,
                       {job.data_source, id}});
    }
    for (const auto& name : sources_with_history(druid)) {
        if (auto next = next_history(druid, name, started, now); next.due_since <= now)
            due.push_back(std::move(next));
    }
    std::ranges::sort(due, {}, [](const Ranked& one) {
        return std::tie(one.urgency, one.due_since, one.request.data_source, one.request.job);
    });
    const auto requests = due | std::views::transform(&Ranked::request);
    return {requests.begin(), requests.end()};
}

}  // namespace druidwatch::cluster
