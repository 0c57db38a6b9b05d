#include "cluster/ingestion/task_list.hpp"

#include <algorithm>
#include <set>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/permission.hpp"
#include "cluster/ingestion/task_answers.hpp"
#include "config/values.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;
using TaskState = ListedTask::State;

namespace {

/// Bounds the memory and the recording. The oldest tasks are those that may hang.
constexpr std::size_t most_running = 200;

/// A task that writes no segment also succeeds while deep storage takes nothing.
bool is_of_interest(const ListedTask& task) {
    const bool is_early_phase = task.type.starts_with("partial_") && !task.type.ends_with("_merge");
    if (task.state == TaskState::succeeded && (is_early_phase || task.type == "query_worker"))
        return false;
    return task.type != "kill" && task.type != "noop" && task.data_source != "__query_select" &&
           supervisor_of_group(group_of_task(task.id)).empty();
}

std::string address_of(const json::value& task) {
    const auto* location = object_at(task, "location");
    const auto host = location ? text_of(*location, "host") : "";
    if (host.empty()) return {};
    const auto port = std::max({port_of(*location, "port"), port_of(*location, "tlsPort"), 0});
    return to_string(Endpoint{host, static_cast<std::uint16_t>(port)});
}

/// nullopt if the task waits, or has a state that is not known.
std::optional<ListedTask> read_task(const json::value& value) {
    const auto code = string_at(value, "statusCode");
    const bool runs = code == "RUNNING" && string_at(value, "runnerStatusCode") == "RUNNING";
    if (!runs && code != "SUCCESS" && code != "FAILED") return {};
    const auto& fields = value.get_object();
    const auto error = string_at(value, "errorMsg");
    ListedTask task{
        .id = excerpt(string_at(value, "id"), 300),
        .job = excerpt(string_at(value, "groupId"), 300),
        .data_source = excerpt(string_at(value, "dataSource"), 300),
        .type = text_of(fields, "type"),
        .state = runs                ? TaskState::runs
                 : code == "SUCCESS" ? TaskState::succeeded
                                     : TaskState::failed,
        .worker = address_of(value),
        .created = config::parse_wall_time(text_of(fields, "createdTime")).value_or(WallTime()),
        .error = excerpt(error.substr(0, error.find('\n')), 400)};  // without the stack trace
    if (task.job.empty()) task.job = task.id;
    if (const auto* duration = number_at(fields, "duration"); duration && *duration >= 0 && !runs)
        task.duration = std::min<milliseconds>(milliseconds(*duration), 24h * 365);
    return task;
}

}  // namespace

Result<TaskList> parse_task_list(int status, std::string_view body) {
    if (status == 403 || status == 404) return TaskList{.is_known = false};
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_array()) return std::unexpected(unreadable(body));
    TaskList list;
    std::set<std::string_view> parents;
    for (const auto& value : document.get_array()) {
        if (const auto job = string_at(value, "groupId"); job != string_at(value, "id"))
            parents.insert(job);
        if (auto task = read_task(value); task && is_of_interest(*task))
            list.tasks.push_back(*std::move(task));
    }
    std::ranges::sort(list.tasks, {},
                      [](const ListedTask& one) { return std::tie(one.created, one.id); });
    // A parallel task runs as long as all its subtasks together.
    std::erase_if(list.tasks, [&, running = 0UZ](const ListedTask& task) mutable {
        return task.state == TaskState::runs &&
               (parents.contains(task.id) || ++running > most_running);
    });
    return list;
}

std::string describe(const TaskList& list) {
    if (!list.is_known) return "this Overlord does not tell this";
    const auto count = [&](TaskState state) {
        return std::ranges::count(list.tasks, state, &ListedTask::state);
    };
    return fmt::format("of the newest batch tasks, {} run, {} have succeeded, and {} have failed",
                       count(TaskState::runs), count(TaskState::succeeded),
                       count(TaskState::failed));
}

void WorkerNames::take_workers(std::string_view body) {
    workers_.clear();
    const auto document = parse_json(body);
    if (!document.is_array()) return;
    for (const auto& entry : document.get_array()) {
        const auto* worker = object_at(entry, "worker");
        if (!worker) continue;
        const auto last_end = config::parse_wall_time(string_at(entry, "lastCompletedTaskTime"));
        workers_.push_back({text_of(*worker, "host"), last_end.value_or(WallTime())});
    }
}

std::string WorkerNames::only_worker(auto fits) const {
    if (std::ranges::count_if(workers_, fits) != 1) return {};
    return std::ranges::find_if(workers_, fits)->name;
}

void WorkerNames::put_into(TaskList& list) {
    const auto has_failed_to_start = [](const ListedTask& task) {
        return task.state == TaskState::failed && task.worker.empty() && task.duration;
    };
    for (const auto& task : list.tasks) {
        if (!has_failed_to_start(task)) continue;
        // Such a worker has free slots, so the Overlord has assigned the task at once.
        auto name = only_worker([&](const Worker& one) {
            return workers_.size() == 1 || (one.last_end >= task.created &&
                                            one.last_end <= task.created + *task.duration + 2s);
        });
        if (!name.empty()) failed_to_start_ = std::move(name);
    }
    const auto host_of = [](std::string_view address) {
        return address.substr(0, address.rfind(':'));
    };
    for (auto& task : list.tasks) {
        if (has_failed_to_start(task)) {
            task.worker = failed_to_start_;
        } else if (std::ranges::count(workers_, task.worker, &Worker::name) == 0) {
            task.worker = only_worker(
                [&](const Worker& one) { return host_of(one.name) == host_of(task.worker); });
        }
    }
}

}  // namespace druidwatch::cluster
