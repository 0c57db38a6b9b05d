#include "cluster/ingestion/task_list.hpp"

#include <algorithm>
#include <map>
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

/// The error of each task that was stopped through the API (OverlordResource.java).
constexpr std::string_view error_of_canceled = "Shutdown request from user";

bool is_of_stream(const ListedTask& task) {
    return !supervisor_of_group(group_of_task(task.id)).empty();
}

std::string address_of(const json::value& task) {
    const auto* location = object_at(task, "location");
    const auto host = location ? text_of(*location, "host") : "";
    if (host.empty()) return {};
    const auto port = std::max({port_of(*location, "port"), port_of(*location, "tlsPort"), 0});
    return to_string(Endpoint{host, static_cast<std::uint16_t>(port)});
}

std::optional<TaskState> state_of(const json::value& task) {
    const auto code = string_at(task, "statusCode");
    if (code == "SUCCESS") return TaskState::succeeded;
    if (code == "FAILED")
        return string_at(task, "errorMsg") == error_of_canceled ? TaskState::canceled
                                                                : TaskState::failed;
    if (code != "RUNNING") return {};
    const auto in_runner = string_at(task, "runnerStatusCode");
    if (in_runner == "WAITING") return TaskState::waits_for_lock;
    return in_runner == "PENDING" ? TaskState::waits_for_slot : TaskState::runs;
}

/// A subtask has the same type in each kind of job. The list may have lost a job that has ended,
/// but the id that Druid gives a compaction has its type (IdUtils.java).
void mark_subtasks_of_compactions(std::vector<ListedTask>& tasks) {
    std::set<std::string_view> compactions;
    for (const auto& task : tasks) {
        if (task.type == "compact") compactions.insert(task.id);
    }
    for (auto& task : tasks) {
        task.is_subtask_of_compaction =
            task.is_subtask() && (compactions.contains(task.job) ||
                                  task.job.starts_with("compact_" + task.data_source) ||
                                  task.job.starts_with("coordinator-issued_compact_"));
    }
}

std::vector<TaskCounts> count_active(const std::vector<ListedTask>& tasks) {
    std::map<std::string_view, TaskCounts> by_name;
    for (const auto& task : tasks) {
        if (task.has_ended()) continue;
        auto& counts = by_name.try_emplace(task.data_source, task.data_source).first->second;
        ++(task.waits() ? counts.waiting : counts.running);
    }
    std::vector<TaskCounts> all;
    for (auto& [name, counts] : by_name) all.push_back(std::move(counts));
    return all;
}

/// Chooses what `TaskList::tasks` has. `all` begins with the oldest task.
TaskList summarize(const std::vector<ListedTask>& all) {
    TaskList list{.counts = count_active(all)};
    std::set<std::tuple<TaskState, std::string_view, std::string_view>> kinds_of_waiting;
    std::size_t jobs = 0;
    std::size_t subtasks = 0;
    for (const auto& task : all) {
        if (task.waits()) {
            const auto job = task.is_subtask() ? std::string_view(task.job) : std::string_view();
            if (kinds_of_waiting.size() == TaskList::most_kept ||
                !kinds_of_waiting.emplace(task.state, task.data_source, job).second)
                continue;
        } else if (is_of_stream(task)) {
            continue;
        } else if (task.state == TaskState::runs &&
                   ++(task.is_subtask() ? subtasks : jobs) > TaskList::most_kept) {
            list.has_all_running = false;
            continue;
        }
        list.tasks.push_back(task);
    }
    return list;
}

}  // namespace

bool ListedTask::is_subtask() const {
    return type == "single_phase_sub_task" || type == "index_sub" || type == "query_worker" ||
           type.starts_with("partial_");
}

bool ListedTask::brings_rows() const {
    // These names stand for no data source (MSQControllerTask.java).
    if (data_source == "__query_select" || data_source == "__query_export") return false;
    if (is_subtask_of_compaction) return false;
    return is_subtask() || type == "index" || type == "index_parallel" || type == "index_hadoop" ||
           type == "query_controller";
}

std::optional<ListedTask> read_task(const json::value& status) {
    const auto state = state_of(status);
    if (!state) return {};
    const auto& fields = status.get_object();
    const auto error = string_at(status, "errorMsg");
    ListedTask task{
        .id = excerpt(string_at(status, "id"), 300),
        .job = {},
        .data_source = excerpt(string_at(status, "dataSource"), 300),
        .type = text_of(fields, "type"),
        .state = *state,
        .worker = address_of(status),
        .created = config::parse_wall_time(text_of(fields, "createdTime")).value_or(WallTime()),
        .error = excerpt(error.substr(0, error.find('\n')), 400)};  // without the stack trace
    // All tasks that append to a data source share one group, too (IndexTask.java).
    if (task.is_subtask()) task.job = excerpt(string_at(status, "groupId"), 300);
    if (task.job.empty()) task.job = task.id;
    const auto* duration = number_at(fields, "duration");
    if (duration && *duration >= 0 && task.has_ended())
        task.duration = std::min<milliseconds>(milliseconds(*duration), 24h * 365);
    return task;
}

Result<TaskList> parse_task_list(int status, std::string_view body) {
    if (status == 403 || status == 404) return TaskList{.is_known = false};
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_array()) return std::unexpected(unreadable(body));
    std::vector<ListedTask> all;
    for (const auto& value : document.get_array()) {
        if (auto task = read_task(value)) all.push_back(*std::move(task));
    }
    std::ranges::sort(all, {}, [](const ListedTask& one) { return std::tie(one.created, one.id); });
    mark_subtasks_of_compactions(all);
    return summarize(all);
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
