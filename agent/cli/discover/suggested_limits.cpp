#include "cli/discover/suggested_limits.hpp"

#include <fmt/format.h>

#include "config/values.hpp"

namespace druidwatch::cli::discovering {
namespace {

/// The agent queries each name in the list.
constexpr std::size_t most_suggestions = 20;

std::optional<SuggestedLimit> of_stream(const analysis::DataSourceStatus& status) {
    const auto& lag = status.stream->lag;
    if (status.state == analysis::DataSourceState::suspended) return {};
    if (!lag || lag->is_at_least)
        return SuggestedLimit{{.name = status.name},
                              "add max_lag when `druidwatch status` shows its usual lag"};
    const auto limit = std::max(5min, std::chrono::ceil<std::chrono::minutes>(2 * lag->time));
    return SuggestedLimit{{.name = status.name, .max_lag = limit}, "now: " + describe(*lag)};
}

/// Druid lists the tasks of the last day. The pause after the last job lasts until the first job is
/// repeated on the next day. So a job that runs only at night gets a limit of more than a day.
std::optional<SuggestedLimit> of_jobs(const std::string& name, const cluster::TaskList& list) {
    std::vector<WallTime> ends;
    for (const auto& task : list.tasks) {
        if (task.data_source == name && task.state == cluster::ListedTask::State::succeeded &&
            task.brings_rows() && !task.is_subtask())
            ends.push_back(task.created + task.duration.value_or(0ms));
    }
    if (ends.empty()) return {};
    std::ranges::sort(ends);
    auto longest_pause = ends.front() + 24h - ends.back();
    for (std::size_t i = 1; i < ends.size(); ++i)
        longest_pause = std::max(longest_pause, ends[i] - ends[i - 1]);
    return SuggestedLimit{
        {.name = name, .max_age = std::chrono::round<std::chrono::hours>(longest_pause) + 2h},
        fmt::format("Druid lists {} successful job{}", ends.size(), ends.size() > 1 ? "s" : "")};
}

/// In the file, these names would mean something else.
bool can_be_written(const std::string& name) {
    return !name.contains('*') && !config::has_variable(name);
}

}  // namespace

std::vector<SuggestedLimit> suggested_limits(std::span<const analysis::DataSourceStatus> statuses,
                                             const cluster::TaskList& tasks) {
    std::vector<SuggestedLimit> limits;
    for (const auto& status : statuses) {
        if (limits.size() == most_suggestions) break;
        const auto limit = status.stream ? of_stream(status) : of_jobs(status.name, tasks);
        if (limit && can_be_written(status.name)) limits.push_back(*limit);
    }
    return limits;
}

}  // namespace druidwatch::cli::discovering
