#include "cluster/ingestion/task_answers.hpp"

#include <algorithm>
#include <map>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;

namespace {

/// The Overlord doubles its pause after each failure, so these take about two minutes.
constexpr std::int64_t failures_of_new_worker = 7;
/// For a worker that has not answered since it joined, or since the election.
constexpr milliseconds never_reached = 24h * 365;

std::string_view without_last_word(std::string_view name) {
    return name.substr(0, name.rfind('_'));
}

/// Other task runners answer 403 (HttpRemoteTaskRunnerResource.java).
bool is_not_offered(int status) { return status == 403 || status == 404; }

/// 0 if it has never happened.
milliseconds time_since(const json::object& worker, std::string_view in_milliseconds,
                        std::string_view in_seconds) {
    const auto read = [&](std::string_view key) {
        const auto* number = number_at(worker, key);
        return number ? std::clamp<std::int64_t>(*number, 0, never_reached.count()) : 0;
    };
    return milliseconds(read(in_milliseconds)) + seconds(read(in_seconds));
}

}  // namespace

std::string_view group_of_task(std::string_view task) { return without_last_word(task); }

std::string_view supervisor_of_group(std::string_view group) {
    for (const std::string_view type : {"index_kafka_", "index_kinesis_", "index_rabbit_"}) {
        if (group.starts_with(type)) return without_last_word(group.substr(type.size()));
    }
    return {};
}

std::vector<std::string> running_groups(std::string_view body) {
    std::vector<std::string> groups;
    const auto add = [&](std::string_view group) {
        if (!supervisor_of_group(group).empty()) groups.push_back(excerpt(group, 300));
    };
    const auto document = parse_json(body);
    if (!document.is_array()) return groups;
    for (const auto& entry : document.get_array()) {
        add(group_of_task(string_at(entry, "id")));
        const auto* listed = array_at(entry, "availabilityGroups");
        if (!listed) continue;
        for (const auto& group : *listed) {
            if (group.is_string()) add(group.get_string());
        }
    }
    sort_without_doubles(groups);
    return groups;
}

std::string error_of_task(std::string_view body, std::string_view supervisor) {
    auto document = parse_json(body);
    if (const auto* status = object_at(document, "status")) document = json::array(1, *status);
    if (!document.is_array()) return {};
    std::string_view error;
    for (const auto& task : document.get_array()) {
        if (!task.is_object() ||
            supervisor_of_group(group_of_task(string_at(task, "id"))) != supervisor)
            continue;
        if (string_at(task, "statusCode") != "FAILED") break;
        error = string_at(task, "errorMsg");
        // The supervisor kills the successor of a failed task. That newer task has the duration -1.
        const auto* duration = number_at(task.get_object(), "duration");
        if (!duration || *duration >= 0) break;
    }
    return excerpt(error.substr(0, error.find('\n')), 400);  // without the stack trace
}

Result<FailedWorkers> parse_failed_workers(int status, std::string_view body) {
    if (is_not_offered(status)) return FailedWorkers{.is_known = false};
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable(body));
    FailedWorkers failed;
    for (const auto& [name, value] : document.get_object()) {
        const auto* worker = value.if_object();
        const auto* failures =
            worker ? number_at(*worker, "consecutiveFailedAttemptCount") : nullptr;
        if (!failures || *failures == 0) continue;
        // An answer without news does not reset the counter (ChangeRequestHttpSyncer.java).
        const auto request = time_since(*worker, "millisSinceLastRequest", "notSyncedForSecs");
        const auto success =
            time_since(*worker, "millisSinceLastSuccess", "notSuccessfullySyncedFor");
        if (success == 0s && *failures >= failures_of_new_worker) {
            failed.workers.push_back({excerpt(name), never_reached, never_reached});
        } else if (success > request + 1min) {  // the longest pause between two requests
            failed.workers.push_back({excerpt(name), success, success - request});
        }
    }
    return failed;
}

std::string describe(const FailedWorkers& failed) {
    if (!failed.is_known) return "this Overlord does not tell this";
    return fmt::format("workers that fail: {}", failed.workers.size());
}

Result<PendingTasks> parse_pending_tasks(int status, std::string_view body) {
    if (is_not_offered(status)) return PendingTasks{.is_known = false};
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_array()) return std::unexpected(unreadable(body));
    std::multimap<std::string_view, std::string_view> by_time;
    for (const auto& task : document.get_array())
        by_time.emplace(string_at(task, "createdTime"), task.is_string()
                                                            ? std::string_view(task.get_string())
                                                            : string_at(task, "id"));
    PendingTasks tasks;
    for (const auto& [created, id] : by_time) {
        if (!id.empty() && tasks.oldest.size() < PendingTasks::most_kept)
            tasks.oldest.push_back(excerpt(id, 300));
    }
    return tasks;
}

std::vector<std::string> running_types(std::string_view workers) {
    const auto document = parse_json(workers);
    if (!document.is_array()) return {};
    std::vector<std::string> types;
    for (const auto& worker : document.get_array()) {
        const auto* used = object_at(worker, "currCapacityUsedByTaskType");
        if (!used) continue;
        for (const auto& [type, slots] : *used) {
            if (slots != 0) types.emplace_back(type);
        }
    }
    sort_without_doubles(types);
    return types;
}

bool limits_any_of(const std::vector<std::string>& types, std::string_view worker_config) {
    const auto document = parse_json(worker_config);
    boost::system::error_code missing;
    const auto* limits = document.find_pointer("/selectStrategy/taskLimits", missing);
    const auto has_limit = [&](std::string_view kind) {
        const auto* by_type = object_at(*limits, kind);
        return by_type && std::ranges::any_of(
                              types, [&](const auto& type) { return by_type->contains(type); });
    };
    return limits && (has_limit("maxSlotCountByType") || has_limit("maxSlotRatioByType"));
}

std::string describe(const PendingTasks& tasks) {
    if (!tasks.is_known) return "this Overlord does not tell this";
    return tasks.oldest.empty() ? "no task waits" : "the oldest is " + tasks.oldest.front();
}

}  // namespace druidwatch::cluster
