#include "cluster/ingestion/job_answers.hpp"

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

Result<JobStatus> parse_job_status(int status, std::string_view body) {
    if (status == 403 || status == 404) return JobStatus();
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    auto job = object_at(document, "status") ? read_task(document.at("status")) : std::nullopt;
    if (!job) return std::unexpected(unreadable(body));
    return JobStatus{.job = std::move(job)};
}

Result<JobHistory> parse_job_history(int status, std::string_view body, std::size_t asked_for) {
    using enum ListedTask::State;
    if (status == 403) return JobHistory{.is_refused = true};
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_array()) return std::unexpected(unreadable(body));

    JobHistory history;
    std::optional<ListedTask> success;
    for (const auto& entry : document.get_array()) {
        auto task = read_task(entry);
        if (!task) return std::unexpected(unreadable(body));  // it may be the last success
        if (!is_ingestion_job(*task)) continue;
        if (task->state == failed && history.jobs.size() < JobHistory::most_failures) {
            history.jobs.push_back(*std::move(task));
        } else if (task->state == succeeded &&
                   (!success || earliest_end(*task) > earliest_end(*success))) {
            success = std::move(task);
        }
    }
    history.may_hide_success = !success && document.get_array().size() >= asked_for;
    if (!success) return history;
    std::erase_if(history.jobs, [&](const ListedTask& job) {
        return earliest_end(job) <= earliest_end(*success);
    });
    history.jobs.push_back(*std::move(success));
    return history;
}

std::string describe(const JobStatus& status) {
    if (!status.job) return fmt::format("it does not tell the state of {}", status.id);
    return fmt::format("{}: {}", status.id, boost::describe::enum_to_string(status.job->state, ""));
}

std::string describe(const JobHistory& history) {
    if (history.is_refused) return "no READ on " + history.data_source;
    const auto success =
        std::ranges::find(history.jobs, ListedTask::State::succeeded, &ListedTask::state);
    if (success == history.jobs.end())
        return fmt::format("the newest tasks of {} have no successful job", history.data_source);
    return fmt::format("the last success of {} is {}", history.data_source, success->id);
}

}  // namespace druidwatch::cluster
