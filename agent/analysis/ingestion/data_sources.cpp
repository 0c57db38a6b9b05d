#include "analysis/ingestion/data_sources.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/reported_processes.hpp"

namespace druidwatch::analysis {
namespace {

using enum DataSourceState;

/// A data source with several supervisors has the first of their states in this table.
constexpr std::pair<SupervisorState, DataSourceState> states_of_streams[] = {
    {SupervisorState::lost, lost},
    {SupervisorState::stopped, stopped},
    {SupervisorState::not_publishing, not_publishing},
    {SupervisorState::keeps_no_rows, keeps_no_rows},
    {SupervisorState::unknown, unknown},
    {SupervisorState::reading, reading},
    {SupervisorState::not_watched, not_watched},
    {SupervisorState::suspended, suspended},
    {SupervisorState::completed, completed},
};

auto rank_of(DataSourceState state) {
    return std::ranges::find(states_of_streams, state, [](const auto& row) { return row.second; });
}

void add_supervisor(DataSourceStatus& status, const SupervisorStatus& supervisor) {
    const auto* row = std::ranges::find(states_of_streams, supervisor.state,
                                        [](const auto& one) { return one.first; });
    if (row < rank_of(status.state)) {
        status.state = row->second;
        status.why = supervisor.why;
    }
    if (!status.stream) status.stream.emplace();
    const auto& reported = supervisor.known.answered_at;
    if (!supervisor.known.stream || !reported) return;
    if (!status.reported_at || reported->mono < status.reported_at->mono)
        status.reported_at = reported;
}

/// Whether new rows should come from a stream now.
bool needs_stream(const DataSourceStatus& status) {
    return status.stream && status.state != completed && status.state != suspended;
}

LimitState compare_age(const DataSourceStatus& status, WallTime now) {
    if (!status.limits.max_age || status.state == suspended) return LimitState::kept;
    if (!status.last_arrival) return LimitState::not_known;
    if (now - *status.last_arrival <= *status.limits.max_age) return LimitState::kept;
    // Rows may have arrived since the agent could last see that.
    if (needs_stream(status) ? status.state == unknown : !status.tasks)
        return LimitState::not_known;
    const auto seen = status.reported_at ? status.reported_at->wall : now;
    return seen - *status.last_arrival > *status.limits.max_age ? LimitState::exceeded
                                                                : LimitState::kept;
}

LimitState compare_lag(const DataSourceStatus& status) {
    if (!status.limits.max_lag || !needs_stream(status)) return LimitState::kept;
    const auto& lag = status.stream->lag;
    if (!lag || status.state == unknown) return LimitState::not_known;
    if (lag->time > *status.limits.max_lag) return LimitState::exceeded;
    return lag->is_at_least ? LimitState::not_known : LimitState::kept;
}

void conclude(DataSourceStatus& status, WallTime now) {
    const auto of_stream = status.stream ? status.stream->last_arrival : std::nullopt;
    if (of_stream || !needs_stream(status))
        status.last_arrival = std::max(of_stream, status.batch.last_arrival);
    status.of_max_age = compare_age(status, now);
    status.of_max_lag = compare_lag(status);
    // A fault of the supervisor says more than its consequence.
    if (rank_of(status.state) < rank_of(reading) || status.state == suspended) return;
    if (status.of_max_lag == LimitState::exceeded || (status.stream && status.stream->falls_behind))
        status.state = behind;
    else if (status.of_max_age == LimitState::exceeded)
        status.state = late;
}

/// With one unit: "40 s", "95 min", "31 h", "12 days".
std::string roughly(WallTime::duration time) {
    using namespace std::chrono;
    if (time < 2min) return fmt::format("{} s", std::max(0s, floor<seconds>(time)).count());
    if (time < 2h) return fmt::format("{} min", floor<minutes>(time).count());
    if (time < 72h) return fmt::format("{} h", floor<hours>(time).count());
    return fmt::format("{} days", floor<days>(time).count());
}

using Phrases = std::vector<std::string>;

void describe_stream(const DataSourceStatus& status, WallTime now, Phrases& phrases) {
    constexpr milliseconds is_idle_after = 5min;
    const auto& stream = *status.stream;
    if (!status.why.empty()) phrases.push_back(status.why);
    if (stream.lag) phrases.push_back(describe(*stream.lag));
    if (const auto& last = status.last_arrival;
        last && (!stream.lag || status.state == late || now - *last >= is_idle_after))
        phrases.push_back(fmt::format("last rows {} ago", roughly(now - *last)));
    if (status.state != reading && !stream.last_error.empty())
        phrases.push_back(fmt::format(R"(last error: "{}")", stream.last_error));
}

void describe_failures(const DataSourceStatus& status, Phrases& phrases) {
    const auto& [last_success, failed, error] = status.batch;
    if (failed == 0) return;
    const auto* what = status.stream  ? (failed > 1 ? "batch jobs failed" : "batch job failed")
                       : last_success ? "failed since"
                                      : "failed";
    phrases.push_back(error.empty() ? fmt::format("{} {}", failed, what)
                                    : fmt::format(R"({} {}: "{}")", failed, what, error));
}

void describe_tasks(const DataSourceStatus& status, Phrases& phrases) {
    const auto [running, waiting, oldest_wait] = status.tasks.value_or(ActiveTasks());
    if (running > 0 && !status.stream)
        phrases.push_back(fmt::format("{} {}", running, running > 1 ? "tasks run" : "task runs"));
    if (waiting == 0) return;
    phrases.push_back(fmt::format("{} {}", waiting, waiting > 1 ? "tasks wait" : "task waits"));
    if (oldest_wait)
        phrases.back() +=
            fmt::format("{} for {}", waiting > 1 ? ", the oldest" : "", roughly(*oldest_wait));
}

}  // namespace

WallTime wall_time_of_figures(const cluster::ClusterView& view, Monotonic now) {
    constexpr auto overlord = cluster::Role::overlord;
    const auto* leader = view.druid->sole_leader(overlord, now);
    const auto* seen = leader ? leader->role(overlord)->request.newest() : nullptr;
    return seen ? (seen->answered + (now - seen->answered.mono)).wall : wall_time(view, now);
}

std::vector<DataSourceStatus> data_source_statuses(const cluster::ClusterView& view,
                                                   Monotonic now) {
    if (!view.druid) return {};
    return data_source_statuses(*view.druid,
                                {supervisors(view, now), stream_figures(view, now),
                                 active_tasks(view, now), batch_figures(view, now)},
                                wall_time_of_figures(view, now));
}

std::vector<DataSourceStatus> data_source_statuses(const cluster::DruidView& druid,
                                                   const IngestionFigures& figures, WallTime now) {
    std::map<std::string_view, DataSourceStatus> by_name;
    for (const auto& [name, source] : druid.data->sources) by_name.try_emplace(by_name.end(), name);
    if (figures.tasks) {
        for (const auto& [name, tasks] : *figures.tasks) by_name[name].tasks = tasks;
    }
    for (const auto& [name, jobs] : figures.batch) {
        // The last arrival of a dropped data source is of no interest, unless the file names it.
        if (by_name.contains(name) || jobs.failed_since > 0 ||
            std::ranges::count(druid.data_sources, name) > 0)
            by_name[name].batch = jobs;
    }
    for (const auto& one : figures.supervisors) {
        if (one.known.kind == cluster::SupervisorReport::Kind::other) continue;
        // Only a report tells the data source. Most supervisors have its name as their id.
        if (!one.known.data_source.empty())
            add_supervisor(by_name[one.known.data_source], one);
        else if (by_name.contains(one.id))
            add_supervisor(by_name[one.id], one);
    }
    std::vector<DataSourceStatus> all;
    all.reserve(by_name.size());
    for (auto& [name, status] : by_name) {
        status.name = name;
        if (const auto stream = figures.streams.find(name); stream != figures.streams.end())
            status.stream = stream->second;
        if (figures.tasks && !status.tasks) status.tasks.emplace();
        if (const auto* limits = druid.limits_of(name)) status.limits = *limits;
        conclude(status, now);
        all.push_back(std::move(status));
    }
    return all;
}

std::string describe(const DataSourceStatus& status, WallTime now) {
    Phrases phrases;
    if (status.stream) {
        describe_stream(status, now, phrases);
    } else if (status.last_arrival) {
        phrases.push_back(fmt::format("last success {} ago", roughly(now - *status.last_arrival)));
    } else {
        phrases.emplace_back("last success not known");
    }
    describe_failures(status, phrases);
    describe_tasks(status, phrases);
    return fmt::format("{}", fmt::join(phrases, "; "));
}

Gaps unwatched_limits(std::span<const DataSourceStatus> statuses) {
    Gaps gaps;
    const auto add = [&](std::string_view key, std::string_view why, auto is_unwatched) {
        std::vector<std::string> names;
        for (const auto& one : statuses) {
            if (is_unwatched(one)) names.push_back(one.name);
        }
        if (names.empty()) return;
        gaps.push_back({fmt::format("`{}` of {}", key, enumerate_some(std::move(names))),
                        Remedy::none, std::string(why)});
    };
    add("max_age", "it is not known when rows last arrived",
        [](const DataSourceStatus& one) { return one.of_max_age == LimitState::not_known; });
    add("max_lag", "the lag is not known",
        [](const DataSourceStatus& one) { return one.of_max_lag == LimitState::not_known; });
    // A pattern may be meant for streams and for batch jobs.
    add("max_lag", "the agent sees no supervisor", [](const DataSourceStatus& one) {
        return one.limits.max_lag && !one.limits.is_pattern() && !one.stream;
    });
    return gaps;
}

}  // namespace druidwatch::analysis
