// The questions of `MasterProbe` about ingestion.

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::SupervisorReport;

namespace {

std::string url_encoded(std::string_view name) {
    return boost::urls::encode(name, boost::urls::unreserved_chars);
}

/// `task` is empty for the last tasks of the data source.
std::string path_of_error(const std::string& task, const std::string& data_source) {
    if (!task.empty()) return fmt::format("/druid/indexer/v1/task/{}/status", url_encoded(task));
    return fmt::format("/druid/indexer/v1/tasks?state=complete&datasource={}&max=10",
                       url_encoded(data_source));
}

bool lists_workers(const cluster::Master* overlord) {
    const auto* seen =
        overlord ? overlord->role(cluster::Role::overlord)->request.last_answer() : nullptr;
    return seen && seen->answer->workers;
}

}  // namespace

void MasterProbe::follow_workers(std::string_view workers, bool is_first_of_term) {
    if (!dependencies().next_supervisors) return;
    if (std::exchange(wants_guesses_, false)) {
        groups_on_workers_ = cluster::running_groups(workers);
        types_on_workers_ = cluster::running_types(workers);
        worker_names_.take_workers(workers);
    }
    if (!supervisors_) {
        supervisors_ = &ask_every(interval_of(checks::supervisor_list), Cadence::phase_of(target()),
                                  [this](Round& round) { return ask_about_ingestion(round); });
    }
    if (is_first_of_term) supervisors_->ask_now();
}

net::Task<std::optional<HttpExchange>> MasterProbe::ask_leading_overlord(
    cluster::CheckRequest what) {
    const auto& overlord = roles_.back();
    const auto term = overlord.own_term();
    if (!term || !overlord.answers_work) co_return std::nullopt;
    const SendOptions options{.timeout = timeout(),
                              .interval = interval_of(checks::supervisor_list).interval};
    auto went = co_await gate().send(dependencies().caller, what, options);
    // At a slow master, the same other requests may be first in each round.
    if (!went && went.error() == Refusal::busy && term == overlord.own_term())
        went = co_await gate().send(dependencies().caller, what, options);
    if (!went || term != overlord.own_term()) co_return std::nullopt;
    const auto status = went->response ? went->response->status : 0;
    const bool has_stopped_leading = status == 307 || status == 503;
    co_return has_stopped_leading ? std::nullopt : std::optional(*std::move(went));
}

net::Task<void> MasterProbe::ask_about_ingestion(Round& round) {
    if (dependencies().had_workers() && lists_workers(dependencies().view().masters.find(target())))
        co_await ask_task_runner(round);
    co_await ask_supervisors(round);
    // While the store fails, Druid repeats this read for minutes, and logs each failure.
    if (!dependencies().caller.is_command && !does_store_fail_ &&
        !dependencies().has_lost_primary())
        co_await ask_tasks(round);
}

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
    if (seen.answer) worker_names_.put_into(*seen.answer);
    report(checks::task_list, round, std::move(seen));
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

net::Task<std::string> MasterProbe::read_from_overlord(std::string path) {
    auto what = checks::supervisor_status.request;
    what.path = path;
    const auto went = co_await ask_leading_overlord(what);
    co_return went && went->response && went->response->status == 200 ? went->response->body : "";
}

net::Task<std::vector<std::string>> MasterProbe::guess_supervisors() {
    const auto* overlord = dependencies().view().masters.find(target());
    const bool may_hide = overlord && (overlord->may_have_authorizer() ||
                                       dependencies().view().ingestion->may_be_filtered);
    if (may_hide && !lists_workers(overlord) && !dependencies().has_lost_primary() &&
        loop().now().mono >= next_look_at_pods_) {
        next_look_at_pods_ = loop().now().mono + 5min;
        groups_in_pods_ =
            cluster::running_groups(co_await read_from_overlord("/druid/indexer/v1/runningTasks"));
    }
    auto guesses = may_hide ? dependencies().data_sources : std::vector<std::string>();
    for (const auto* groups : {&groups_on_workers_, &groups_in_pods_}) {
        for (const auto& group : *groups) guesses.emplace_back(cluster::supervisor_of_group(group));
    }
    sort_without_doubles(guesses);
    co_return guesses;
}

net::Task<void> MasterProbe::ask_supervisors(Round& round) {
    auto guesses = co_await guess_supervisors();
    auto went = co_await ask_leading_overlord(checks::supervisor_list.request);
    if (!went) co_return;
    auto list = observe(*std::move(went), checks::supervisor_list.parse);
    const bool is_answered = list.answer.has_value();
    if (is_answered) {
        std::erase_if(guesses, [&](const std::string& id) {
            return std::ranges::binary_search(list.answer->ids, id);
        });
        list.answer->guesses = std::move(guesses);
    }
    report(checks::supervisor_list, round, std::move(list));
    wants_guesses_ = true;
    if (!is_answered) co_return;
    for (const auto& question : dependencies().next_supervisors(last_supervisor_)) {
        if (!co_await ask_supervisor(question, round)) break;
    }
}

net::Task<bool> MasterProbe::ask_supervisor(const cluster::IngestionState::Question& question,
                                            Round& round) {
    const auto& check = checks::supervisor_status;
    const auto path_of = [&](std::string_view end) {
        return fmt::format("{}/{}/{}", cluster::supervisors_path, url_encoded(question.id), end);
    };
    auto path = path_of("status");
    auto what = check.request;
    what.path = path;
    auto went = co_await ask_leading_overlord(what);
    if (!went) co_return false;
    if (question.is_in_turn) last_supervisor_ = question.id;
    const bool has_response = went->response.has_value();
    auto seen = observe(*std::move(went), check.parse);
    if (seen.answer) seen.answer->id = question.id;
    if (question.wants_history && seen.answer &&
        seen.answer->kind == SupervisorReport::Kind::absent) {
        what.path = path = path_of("history");
        const auto history = co_await ask_leading_overlord(what);
        if (history && history->response &&
            cluster::was_terminated(history->response->status, history->response->body))
            seen.answer->kind = SupervisorReport::Kind::terminated;
    }
    if (question.failed_task && seen.answer &&
        seen.answer->kind == SupervisorReport::Kind::stream) {
        const auto tasks = co_await read_from_overlord(
            path_of_error(*question.failed_task, seen.answer->data_source));
        seen.answer->task_error = cluster::error_of_task(tasks, question.id);
    }
    report(check, round, std::move(seen));
    co_return has_response;
}

}  // namespace druidwatch::probes::druid
