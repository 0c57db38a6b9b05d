#include "cluster/ingestion/supervisor_answers.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/data_queries.hpp"
#include "cluster/druid/permission.hpp"
#include "config/values.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;
using Kind = SupervisorReport::Kind;

namespace {

std::optional<milliseconds> age_of(const json::object& object, std::string_view key, WallTime now) {
    const auto time = config::parse_wall_time(text_of(object, key));
    if (!time) return {};
    return std::max(std::chrono::floor<milliseconds>(now - *time), 0ms);
}

/// Kafka's offsets are numbers, and those of Kinesis are texts.
std::string digits_of(const json::value& offset) {
    if (offset.is_int64()) return std::to_string(offset.get_int64());
    return offset.is_string() ? std::string(offset.get_string()) : json::serialize(offset);
}

/// The highest position that any active task tells, by partition.
std::map<std::string_view, const json::value*> positions_of(const json::array& tasks) {
    std::map<std::string_view, const json::value*> positions;
    for (const auto& task : tasks) {
        const auto* offsets = object_at(task, "currentOffsets");
        if (!offsets) continue;
        for (const auto& [partition, offset] : *offsets) {
            auto& highest = positions[partition];
            if (!highest || is_before(digits_of(*highest), digits_of(offset))) highest = &offset;
        }
    }
    return positions;
}

/// A partition without a lag was never read.
void read_offsets(const json::object& ends, const json::object& lags, const json::array& tasks,
                  SupervisorReport& report) {
    const auto read = positions_of(tasks);
    for (const auto& [partition, end] : ends) {
        if (!end.is_int64()) continue;
        const auto* reported = number_at(lags, partition);
        auto lag = reported ? *reported : end.get_int64();
        std::int64_t position = 0;
        if (__builtin_sub_overflow(end.get_int64(), lag, &position)) continue;
        // Druid 39 renews the lag only together with the end (KafkaSupervisor.java).
        const auto task = read.find(partition);
        if (report.offsets_age >= offsets_are_old_after && task != read.end() &&
            task->second->is_int64()) {
            position = task->second->get_int64();
            if (__builtin_sub_overflow(end.get_int64(), position, &lag)) continue;
        }
        report.partitions.push_back({excerpt(partition, 300),
                                     std::to_string(std::max(position, {})), lag,
                                     task != read.end()});
    }
}

/// Druid does not tell when it has asked Kinesis. A supervisor that can't list the shards leaves
/// its running state. If it only gets no records, it keeps the old lag (KinesisSupervisor.java).
void read_shards(const json::object& lags, const json::array& tasks, SupervisorReport& report) {
    const auto read = positions_of(tasks);
    for (const auto& [shard, lag] : lags) {
        if (!lag.is_int64()) continue;
        const auto position = read.find(shard);
        const bool has_task = position != read.end();
        const auto* number = has_task ? position->second->if_string() : nullptr;
        report.partitions.push_back(
            {excerpt(shard, 300), number ? excerpt(*number) : "", lag.get_int64(), has_task});
    }
    if (report.is_running) report.offsets_age = 0ms;
    report.may_lag_be_old = true;
}

TaskGroup read_task(const json::value& task, const json::object& start) {
    const auto* remaining = number_at(task.get_object(), "remainingSeconds");
    TaskGroup group{
        .tasks = {excerpt(string_at(task, "id"), 300)},
        .is_at_end = string_at(task, "type") == "PUBLISHING" || (remaining && *remaining <= 30)};
    const auto* current = object_at(task, "currentOffsets");
    for (const auto& [partition, offset] : start) {
        if (group.partition.empty() || is_before(partition, group.partition))
            group.partition = excerpt(partition, 300);
        const auto digits = digits_of(offset);
        group.start += static_cast<std::uint32_t>(std::hash<std::string>()(digits));
        const auto* position = current ? current->if_contains(partition) : nullptr;
        group.has_read = group.has_read || (position && is_before(digits, digits_of(*position)));
    }
    return group;
}

/// Druid lists the publishing tasks of the same partitions from old to new.
std::vector<TaskGroup> read_oldest_groups(const json::value& payload) {
    std::vector<TaskGroup> groups;
    for (const auto* tasks :
         {array_at(payload, "publishingTasks"), array_at(payload, "activeTasks")}) {
        if (!tasks) continue;
        for (const auto& task : *tasks) {
            const auto* start = object_at(task, "startingOffsets");
            if (!start || start->empty()) continue;
            auto read = read_task(task, *start);
            const auto older = std::ranges::find(groups, read.partition, &TaskGroup::partition);
            if (older == groups.end()) {
                groups.push_back(std::move(read));
            } else if (older->start == read.start) {
                older->tasks.push_back(read.tasks.front());
                older->has_read = older->has_read || read.has_read;
            }
        }
    }
    return groups;
}

/// Those of Druid 37 (SupervisorStateManager.java).
constexpr auto known_states =
    std::to_array<std::string_view>({"PENDING", "RUNNING", "IDLE", "SUSPENDED", "STOPPING",
                                     "UNHEALTHY_SUPERVISOR", "UNHEALTHY_TASKS"});

void read_newest_error(const json::array& errors, WallTime now, SupervisorReport& report) {
    if (errors.empty() || !errors.back().is_object()) return;
    const auto& error = errors.back().get_object();
    const auto* message = error.if_contains("message");
    report.error = message && message->is_string() ? excerpt(message->get_string(), 400)
                                                   : text_of(error, "exceptionClass");
    report.error_age = age_of(error, "timestamp", now).value_or(0ms);
}

}  // namespace

Result<SupervisorList> parse_supervisor_list(int status, std::string_view body) {
    if (status == 403 || status == 404) return SupervisorList{.is_refused = true};
    auto ids = parse_names(status, body);
    if (!ids) return std::unexpected(std::move(ids.error()));
    std::erase_if(*ids, [](const std::string& id) { return id.starts_with("autocompact__"); });
    return SupervisorList{*std::move(ids)};
}

std::string describe(const SupervisorList& list) {
    return list.is_refused ? "refused" : fmt::format("supervisors: {}", list.ids.size());
}

bool is_before(std::string_view number, std::string_view other) {
    return std::pair(number.size(), number) < std::pair(other.size(), other);
}

Result<SupervisorReport> parse_supervisor_report(int status, std::string_view body) {
    if (status == 403) return SupervisorReport{.kind = Kind::hidden};
    if (status == 404) return SupervisorReport{.kind = Kind::absent};
    if (status != 200) return std::unexpected(failure_of_answer(status, body, Permission::user));
    const auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable(body));
    const auto now = config::parse_wall_time(text_of(document.get_object(), "generationTime"));
    const auto* payload = document.get_object().if_contains("payload");
    const auto* tasks = payload ? array_at(*payload, "activeTasks") : nullptr;
    if (!now || !tasks) return SupervisorReport{.kind = Kind::other};

    const auto& fields = payload->get_object();
    const auto state = text_of(fields, "state");
    const auto* suspended = fields.if_contains("suspended");
    SupervisorReport report{
        .data_source = text_of(fields, "dataSource"),
        .state = text_of(fields, "detailedState"),
        .is_suspended = suspended && *suspended == true,
        .is_running = state == "RUNNING" || state == "IDLE" || state == "UNHEALTHY_TASKS",
        .do_tasks_fail = state == "UNHEALTHY_TASKS",
        .is_state_unknown = std::ranges::count(known_states, state) == 0,
        .groups = read_oldest_groups(*payload)};
    if (state == "COMPLETED") {
        report.kind = Kind::completed;
        return report;
    }
    if (const auto* lags = object_at(*payload, "minimumLag")) {
        report.offsets_age = age_of(fields, "offsetsLastUpdated", *now);
        if (const auto* ends = object_at(*payload, "latestOffsets"))
            read_offsets(*ends, *lags, *tasks, report);
    } else if (const auto* delays = object_at(*payload, "minimumLagMillis")) {
        read_shards(*delays, *tasks, report);
    } else {
        return SupervisorReport{.kind = Kind::other};
    }
    if (report.partitions.empty()) report.offsets_age.reset();
    std::ranges::sort(report.partitions, is_before, &PartitionReport::name);
    if (const auto* errors = array_at(*payload, "recentErrors"))
        read_newest_error(*errors, *now, report);
    return report;
}

std::string describe(const SupervisorReport& report) {
    const std::string_view kind = boost::describe::enum_to_string(report.kind, "");
    return fmt::format("{}: {}", report.id, report.kind == Kind::stream ? report.state : kind);
}

bool has_bounds(std::string_view spec) {
    const auto document = parse_json(spec);
    boost::system::error_code error;
    const auto* bounds = document.find_pointer("/spec/ioConfig/boundedStreamConfig", error);
    return bounds && bounds->is_object();
}

bool was_terminated(int status, std::string_view body) {
    const auto history = status == 200 ? parse_json(body) : nullptr;
    const auto* spec = history.is_array() && !history.get_array().empty()
                           ? object_at(history.get_array().front(), "spec")
                           : nullptr;
    const auto type = spec ? text_of(*spec, "type") : "";
    return type == "noop" || type == "NoopSupervisorSpec";
}

}  // namespace druidwatch::cluster
