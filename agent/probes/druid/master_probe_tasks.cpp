// The requests of `MasterProbe` about tasks.

#include <set>

#include <fmt/format.h>

#include "base/url.hpp"
#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

net::Task<void> MasterProbe::ask_tasks(Round& round) {
    // 100 kB are about 250 tasks. If thousands of tasks wait, the next list comes later.
    constexpr milliseconds pause_per_100_kb = 25s;
    if (loop().now().mono < next_list_of_tasks_) co_return;
    auto went = co_await ask_leading_overlord(checks::task_list.request);
    if (!went) co_return;
    const auto longest = interval_of(checks::task_list).interval;
    const bool is_too_large = !went->response && went->response.error().reason == Reason::too_large;
    const auto bytes = went->response ? std::ssize(went->response->body) : 0;
    next_list_of_tasks_ = loop().in(
        is_too_large ? longest
                     : std::clamp(pause_per_100_kb * bytes / 100'000, pause_per_100_kb, longest));
    auto seen = observe(*std::move(went), checks::task_list.parse);
    const bool is_answered = seen.answer.has_value();
    if (is_answered) worker_names_.put_into(*seen.answer);
    report(checks::task_list, round, std::move(seen));
    if (is_answered) co_await ask_reports(round);
}

net::Task<void> MasterProbe::ask_reports(Round& round) {
    const auto waits = dependencies().view().waiting_tasks->followed();
    std::set<std::string> asked;
    for (const auto& wait : waits) {
        for (const auto& task : wait.in_its_way) {
            if (asked.insert(task.id).second) {
                if (!co_await ask_report(task.id, round)) co_return;
            }
            if (dependencies().view().waiting_tasks->may_work(task.id)) break;
        }
    }
}

net::Task<bool> MasterProbe::ask_report(std::string task, Round& round) {
    auto what = checks::task_report.request;
    const auto path = fmt::format("{}{}/reports", what.path, url_encoded(task));
    what.path = path;
    auto went = co_await ask_leading_overlord(what);
    if (!went) co_return false;
    auto seen = observe(*std::move(went), checks::task_report.parse);
    if (seen.answer) seen.answer->id = std::move(task);
    report(checks::task_report, round, std::move(seen));
    co_return true;
}

net::Task<void> MasterProbe::ask_task_runner(Round& round) {
    auto went = co_await ask_leading_overlord(checks::pending_tasks.request);
    if (!went) co_return;
    auto pending = observe(*std::move(went), checks::pending_tasks.parse);
    if (pending.answer && !pending.answer->is_known) {
        // This list is only the second choice: Druid reads the table of tasks, and filters it.
        auto what = checks::pending_tasks.request;
        what.path = "/druid/indexer/v1/pendingTasks";
        if (dependencies().has_lost_primary()) co_return;
        auto listed = co_await ask_leading_overlord(what);
        if (!listed) co_return;
        pending = observe(*std::move(listed), checks::pending_tasks.parse);
    }
    // A replica waits for another worker than that of the first task, which reads the rows.
    if (pending.answer)
        std::erase_if(pending.answer->oldest, [&](const std::string& task) {
            return std::ranges::binary_search(groups_on_workers_, cluster::group_of_task(task),
                                              std::less());
        });
    if (pending.answer && !pending.answer->oldest.empty() && !types_on_workers_.empty()) {
        // The list does not tell the type of a task, so each task may wait for the limit.
        const auto config = co_await read_from_overlord(std::string(cluster::worker_config_path));
        if (cluster::limits_any_of(types_on_workers_, config)) pending.answer->oldest.clear();
    }
    report(checks::pending_tasks, round, std::move(pending));
    if (auto sync = co_await ask_leading_overlord(checks::failed_workers.request))
        report(checks::failed_workers, round,
               observe(*std::move(sync), checks::failed_workers.parse));
}

}  // namespace druidwatch::probes::druid
