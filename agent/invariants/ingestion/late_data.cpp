#include "invariants/ingestion/late_data.hpp"

#include <fmt/format.h>

namespace druidwatch::invariants::late_data {
namespace {

using cluster::ClusterView;
using cluster::DruidView;

constexpr milliseconds remembered_for = 24h;

InvariantId row_of(Severity severity) {
    return severity == Severity::critical ? rows::critical_data_late : rows::data_late;
}

LimitState worst_of_limits(const DataSourceStatus& status) {
    return std::max(status.of_max_age, status.of_max_lag);
}

/// A stream may fall behind although the agent has not yet watched it for long enough to prove it.
/// A stream that is not read at all has another alert.
LimitState of_falling_behind(const DataSourceStatus& status) {
    using enum DataSourceState;
    if (!status.stream || status.state == suspended || status.state == completed)
        return LimitState::kept;
    const auto& lag = status.stream->lag;
    if (!lag || status.state == stopped || status.state == lost || status.state == unknown)
        return LimitState::not_known;
    if (status.stream->falls_behind) return LimitState::exceeded;
    return lag->is_at_least && lag->trend != Lag::Trend::shrinking ? LimitState::not_known
                                                                   : LimitState::kept;
}

/// A sentence after a space, or an empty text.
std::string last_error_of(const DataSourceStatus& status) {
    const auto& [last_success, failed, of_jobs] = status.batch;
    const auto& error =
        status.stream && !status.stream->last_error.empty() ? status.stream->last_error : of_jobs;
    std::string text;
    if (failed > 0)
        text = fmt::format(" {} batch {} failed since the last success.", failed,
                           failed > 1 ? "jobs have" : "job has");
    return error.empty() ? text : fmt::format(R"({} The last error is "{}".)", text, error);
}

/// `has_limits`: the limits of the data source belong to this row.
Verdict is_late(const DataSourceStatus& status, bool has_limits, WallTime now) {
    const auto& limits = status.limits;
    std::string text;
    std::string_view runbook_case = "lag";
    if (has_limits && status.of_max_lag == LimitState::exceeded) {
        text = fmt::format("The stream of {} is too far behind: {}. Its `max_lag` is {}.",
                           status.name, describe(*status.stream->lag), human(*limits.max_lag));
    } else if (has_limits && status.of_max_age == LimitState::exceeded) {
        text = fmt::format(
            "No new rows have arrived in {} for {}. Its `max_age` is {}.", status.name,
            human(std::chrono::floor<seconds>(now - *status.last_arrival)), human(*limits.max_age));
        runbook_case = "";
    } else {
        text = fmt::format("The stream of {} falls ever further behind: {}.", status.name,
                           describe(*status.stream->lag));
    }
    // A stream that is not read needs no further tasks.
    if (status.state != DataSourceState::behind) runbook_case = "";
    auto verdict =
        violated(text + last_error_of(status), {{status.name, describe(status, now), now}})
            .in_case(runbook_case);
    if (status.reported_at) verdict.last_proof = status.reported_at->mono;
    return verdict;
}

Verdict is_fresh_again(const DataSourceStatus& status, WallTime now) {
    if (status.state == DataSourceState::suspended)
        return holds_again(fmt::format("The supervisor of {} is suspended.", status.name));
    // The same words as for the other alerts about streams, so that a chat gets them once.
    if (status.stream && status.stream->lag)
        return holds_again(
            fmt::format("{} now has {}.", status.name, describe(*status.stream->lag)));
    if (!status.last_arrival) return holds();
    const auto age = std::chrono::ceil<seconds>(now - *status.last_arrival);
    return holds_again(
        fmt::format("Rows last arrived in {} {} ago.", status.name, human(std::max(age, 1s))));
}

/// Streams that stop together share one alert, under the id of the first supervisor. `because_of`
/// finds that cause only for the data source with the same name.
std::optional<InvariantId> stop_under_other_name(const DruidView& druid, const std::string& name,
                                                 Severity severity) {
    for (const auto& [id, supervisor] : druid.ingestion->supervisors) {
        if (supervisor.data_source != name || !supervisor.incident ||
            supervisor.incident->name == name)
            continue;
        if (supervisor.may_page(druid.data_sources)) return rows::named_stream_stopped;
        if (severity != Severity::critical) return rows::other_stream_stopped;
    }
    return {};
}

Verdict unknown_because_of(InvariantId row, std::string text) {
    auto verdict = unknown(std::move(text));
    verdict.explained_by = find(row);
    return verdict;
}

/// nullopt if there is nothing to watch, or if a figure is not known and no alert waits for it.
std::optional<Verdict> verdict_of(const DruidView& druid, const DataSourceStatus& status,
                                  Severity severity, WallTime now) {
    const bool is_critical = severity == Severity::critical;
    const bool has_limits = status.limits.has_limit() && status.limits.is_critical == is_critical;
    const bool was_late = druid.found_late.contains(status.name);
    if (is_critical && !has_limits) return {};
    const auto of_limits = has_limits ? worst_of_limits(status) : LimitState::kept;
    const auto worst = is_critical ? of_limits : std::max(of_limits, of_falling_behind(status));
    if (worst == LimitState::exceeded) {
        const auto stop = status.state == DataSourceState::stopped
                              ? stop_under_other_name(druid, status.name, severity)
                              : std::nullopt;
        if (!stop) return is_late(status, has_limits, now);
        return unknown_because_of(*stop, fmt::format("Ingestion of {} has stopped.", status.name));
    }
    // Without a verdict, an alert would end. While it fires, no fault is hidden.
    if (was_late && worst == LimitState::not_known)
        return unknown_because_of(
            row_of(severity),
            fmt::format("It is not known whether the data of {} is still late.", status.name));
    if (was_late) return is_fresh_again(status, now);
    if (has_limits && of_limits == LimitState::kept) return holds();
    return {};
}

Verdicts evaluate_row(const ClusterView& view, Severity severity, Monotonic now) {
    return verdicts_of(*view.druid, data_source_statuses(view, now), severity,
                       wall_time_of_figures(view, now));
}

bool has_limit(const DruidView& druid, bool is_critical) {
    return std::ranges::any_of(druid.limits, [&](const config::DataLimits& one) {
        return one.has_limit() && one.is_critical == is_critical;
    });
}

}  // namespace

Verdicts verdicts_of(const DruidView& druid, std::span<const DataSourceStatus> statuses,
                     Severity severity, WallTime now) {
    Verdicts verdicts;
    for (const auto& status : statuses) {
        if (auto verdict = verdict_of(druid, status, severity, now))
            verdicts.push_back(std::move(*verdict).of(status.name));
    }
    return verdicts;
}

Verdicts critical(const ClusterView& view, Monotonic now) {
    if (!has_limit(*view.druid, true)) return {};
    return evaluate_row(view, Severity::critical, now);
}

Verdicts warning(const ClusterView& view, Monotonic now) {
    const auto falls_behind = [](const auto& stream) { return stream.second.falls_behind; };
    if (!has_limit(*view.druid, false) && view.druid->found_late.empty() &&
        std::ranges::none_of(stream_figures(view, now), falls_behind))
        return {};
    return evaluate_row(view, Severity::warning, now);
}

void remember(DruidView& druid, const Evaluation& evaluation, Monotonic now) {
    std::erase_if(druid.found_late,
                  [&](const auto& found) { return now - found.second > remembered_for; });
    for (const auto& [row, verdicts] : evaluation) {
        if (row->id != rows::data_late && row->id != rows::critical_data_late) continue;
        for (const auto& verdict : verdicts) {
            if (verdict.state == State::violated) druid.found_late[verdict.node] = now;
        }
    }
}

}  // namespace druidwatch::invariants::late_data
