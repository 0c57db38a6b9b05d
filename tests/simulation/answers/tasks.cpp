#include <fmt/format.h>
#include <fmt/ranges.h>

#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

using Jobs = Worker::Jobs;

struct Task {
    std::string id;
    std::string_view data_source = "orders";
    std::string_view state = "RUNNING";  ///< Druid's name, also of the states that wait
    Time created{};
    std::string_view type = "index";
    std::string_view job{};  ///< of a subtask
};

std::string listed(const Task& task) {
    const bool waits = task.state == "WAITING" || task.state == "PENDING";
    return fmt::format(
        R"({{"id":"{}","groupId":"{}","type":"{}","dataSource":"{}","createdTime":"{}",)"
        R"("statusCode":"{}","runnerStatusCode":"{}","duration":5000,"location":{},"errorMsg":"{}"}})",
        task.id, task.job.empty() ? task.id : task.job, task.type, task.data_source,
        rfc3339(story_begins + task.created), waits ? "RUNNING" : task.state, task.state,
        waits ? "{}" : R"({"host":"w1","port":8100})",
        task.state == "FAILED" ? "No space left on device" : "");
}

/// The tasks of two data sources take turns. Two of them have succeeded before the failures.
std::vector<Task> ended_tasks(const Worker& worker, Time now) {
    constexpr seconds apart{20};
    const auto failed = worker.fails_since ? (now - *worker.fails_since) / apart : 0;
    std::vector<Task> tasks;
    for (std::int64_t number = 0; number < 2 + failed; ++number) {
        const bool has_failed = number >= 2;
        tasks.push_back({fmt::format("index_{}_{}", worker.repairs, number),
                         number % 2 == 0 ? "orders" : "views", has_failed ? "FAILED" : "SUCCESS",
                         Time(number * apart),
                         has_failed && !worker.fails_tasks ? "compact" : "index"});
    }
    return tasks;
}

std::vector<Task> active_tasks(const Worker& worker) {
    const auto since = worker.jobs_since;
    std::vector<Task> tasks;
    switch (worker.jobs) {
        case Jobs::none:
            break;
        case Jobs::backfill:
        case Jobs::merge:
        case Jobs::hang_in_slots:
            return {{"index_orders", "orders", "RUNNING", since},
                    {"index_views", "views", "RUNNING", since},
                    {"index_events_1", "events", "PENDING", since}};
        case Jobs::hang_with_lock:
            return {{"index_orders", "orders", "RUNNING", since},
                    {"index_orders_next", "orders", "WAITING", since}};
        case Jobs::wait_for_subtasks:
            return {{"query-1", "orders", "RUNNING", since, "query_controller"},
                    {"query-2", "views", "RUNNING", since, "query_controller"},
                    {"query-1-worker0_0", "orders", "PENDING", since, "query_worker", "query-1"},
                    {"query-2-worker0_0", "views", "PENDING", since, "query_worker", "query-2"}};
        case Jobs::fill_queue:
            for (int number = 0; number < Worker::queue_size; ++number)
                tasks.push_back({fmt::format("index_orders_{}", number), "orders",
                                 number == 0 ? "RUNNING" : "WAITING", since});
    }
    return tasks;
}

/// A job of `events` that was created two days ago, and so is in no list of ended tasks.
Task nightly_job(std::string id, std::string_view state) {
    return {std::move(id), "events", state, -48h, "index_parallel"};
}

std::int64_t rows_read(const Worker& worker, Time now) {
    if (worker.jobs == Jobs::merge) return 20'000'000;
    if (worker.jobs == Jobs::hang_in_slots || worker.jobs == Jobs::hang_with_lock) return 1000;
    return (now - worker.jobs_since) / 20ms;
}

}  // namespace

std::string list_of_tasks(const Worker& worker, Time now) {
    std::vector<std::string> all;
    for (const auto& task : ended_tasks(worker, now)) all.push_back(listed(task));
    for (const auto& task : active_tasks(worker)) all.push_back(listed(task));
    if (worker.runs_nightly_job) all.push_back(listed(nightly_job("nightly_2", "RUNNING")));
    return fmt::format("[{}]", fmt::join(all, ","));
}

std::string nightly_success(std::string id) {
    return listed(nightly_job(std::move(id), "SUCCESS"));
}

std::string report_of_task(const Worker& worker, Time now) {
    return fmt::format(
        R"({{"ingestionStatsAndErrors":{{"payload":{{"ingestionState":"BUILD_SEGMENTS",)"
        R"("rowStats":{{"totals":{{"buildSegments":{{"processed":{}}}}}}}}}}}}})",
        rows_read(worker, now));
}

}  // namespace druidwatch::simulation
