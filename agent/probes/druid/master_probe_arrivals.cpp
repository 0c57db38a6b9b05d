// The requests of `MasterProbe` about batch jobs that are not in the list of the newest tasks.

#include <fmt/format.h>

#include "base/url.hpp"
#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

namespace {

/// A short answer takes the Overlord about 5 ms of CPU time, which is 0.05 % of this time.
constexpr milliseconds pause_per_request = 10s;
/// Unused time is saved up to this, so that 30 requests after a quiet time need not wait.
constexpr milliseconds most_time_saved = 5min;
constexpr std::size_t most_requests_in_round = 5;
/// Meanwhile, the other requests get their turn.
constexpr milliseconds failure_repeated_after = 2min;

/// Subtasks and compactions may fill the first answer. Druid filters by type only after the limit.
constexpr std::size_t few_tasks = 20;
constexpr std::size_t many_tasks = 1000;

/// The time of the answer stands for the work of the database, which its size does not show.
Monotonic::duration pause_after(const HttpExchange& went) {
    const auto bytes = went.response ? std::ssize(went.response->body) : 0;
    const auto by_time =
        std::min<Monotonic::duration>(200 * (went.answered.mono - went.asked.mono), 1min);
    return std::max<Monotonic::duration>({pause_per_request, by_time, milliseconds(bytes / 4)});
}

}  // namespace

net::Task<void> MasterProbe::ask_about_arrivals(Round& round) {
    const auto may_ask = [&] {
        return loop().now().mono >= next_arrival_request_ && !does_store_fail_ &&
               !dependencies().has_lost_primary();
    };
    if (!may_ask()) co_return;
    std::erase_if(failed_arrival_requests_, [&](const auto& failed) {
        return loop().now().mono - failed.second >= failure_repeated_after;
    });
    std::size_t asked = 0;
    for (const auto& due : dependencies().due_arrival_requests()) {
        const auto& subject = due.job.empty() ? due.data_source : due.job;
        if (failed_arrival_requests_.contains(subject)) continue;
        if (++asked > most_requests_in_round || !may_ask()) break;
        const bool goes_on = due.job.empty() ? co_await ask_job_history(due, round)
                                             : co_await ask_job_status(due.job, round);
        if (!goes_on) break;
    }
}

net::Task<std::optional<HttpExchange>> MasterProbe::ask_about_jobs(const cluster::CheckInfo& check,
                                                                   std::string end_of_path) {
    const auto path = std::string(check.request.path) + end_of_path;
    auto what = check.request;
    what.path = path;
    auto went = co_await ask_leading_overlord(what);
    if (went)
        next_arrival_request_ =
            std::max(next_arrival_request_, went->asked.mono - most_time_saved) +
            pause_after(*went);
    co_return went;
}

net::Task<bool> MasterProbe::ask_job_status(const std::string& job, Round& round) {
    auto went = co_await ask_about_jobs(checks::job_status, url_encoded(job) + "/status");
    if (!went) co_return false;
    auto seen = observe(*std::move(went), checks::job_status.parse);
    const bool is_answered = seen.answer.has_value();
    if (is_answered) {
        seen.answer->id = job;
    } else {
        failed_arrival_requests_[job] = seen.answered.mono;
    }
    report(checks::job_status, round, std::move(seen));
    co_return is_answered;
}

net::Task<bool> MasterProbe::ask_job_history(const cluster::ArrivalRequest& due, Round& round) {
    // Druid takes only the length of this interval, and counts back from its own time. Without it,
    // the answer has 24 hours (TaskQueryTool.java).
    const auto now = loop().now().wall;
    const auto interval = rfc3339(std::min(due.created_since, now)) + "_" + rfc3339(now);
    for (const auto most : {few_tasks, many_tasks}) {
        auto went = co_await ask_about_jobs(
            checks::job_history, fmt::format("{}&datasource={}&max={}", url_encoded(interval),
                                             url_encoded(due.data_source), most));
        if (!went) co_return false;
        auto seen = observe_as<cluster::JobHistory>(
            *std::move(went), [most](const net::HttpResponse& response) {
                return cluster::parse_job_history(response.status, response.body, most);
            });
        if (!seen.answer) {
            failed_arrival_requests_[due.data_source] = seen.answered.mono;
            report(checks::job_history, round, std::move(seen));
            co_return false;
        }
        if (seen.answer->may_hide_success && most == few_tasks) continue;
        seen.answer->data_source = due.data_source;
        report(checks::job_history, round, std::move(seen));
        break;
    }
    co_return true;
}

}  // namespace druidwatch::probes::druid
