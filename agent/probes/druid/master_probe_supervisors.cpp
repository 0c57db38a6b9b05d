// The requests of `MasterProbe` about supervisors.

#include <fmt/format.h>

#include "base/text.hpp"
#include "base/url.hpp"
#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::SupervisorReport;

namespace {

/// `task` is empty for the last tasks of the data source.
std::string path_of_error(const std::string& task, const std::string& data_source) {
    if (!task.empty()) return fmt::format("/druid/indexer/v1/task/{}/status", url_encoded(task));
    return fmt::format("/druid/indexer/v1/tasks?state=complete&datasource={}&max=10",
                       url_encoded(data_source));
}

std::string path_of_supervisor(const std::string& id, std::string_view end = {}) {
    return concatenate(cluster::supervisors_path, "/", url_encoded(id), end);
}

}  // namespace

net::Task<std::vector<std::string>> MasterProbe::guess_supervisors() {
    const auto* overlord = dependencies().view().masters.find(target());
    const bool may_hide = overlord && (overlord->may_have_authorizer() ||
                                       dependencies().view().ingestion->may_be_filtered);
    if (may_hide && !lists_workers() && !dependencies().has_lost_primary() &&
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
    for (const auto& due : dependencies().next_supervisors(last_supervisor_)) {
        if (!co_await ask_supervisor(due, round)) co_return;
    }
    // A command ends before a second answer could show what is new.
    if (!dependencies().caller.is_command && may_read_store()) co_await ask_row_stats(round);
}

net::Task<void> MasterProbe::ask_row_stats(Round& round) {
    const auto& check = checks::supervisor_stats;
    const auto ids =
        stats_schedule_.next_round(*dependencies().view().ingestion, loop().now().mono);
    for (const auto& id : ids) {
        const auto path = path_of_supervisor(id, "/stats");
        auto what = check.request;
        what.path = path;
        auto went = co_await ask_leading_overlord(what);
        if (!went) co_return;
        stats_schedule_.note_asked(id, loop().now().mono);
        auto seen = observe(*std::move(went), check.parse);
        if (seen.answer) seen.answer->id = id;
        report(check, round, std::move(seen));
    }
}

net::Task<bool> MasterProbe::ask_supervisor(const cluster::IngestionState::Request& due,
                                            Round& round) {
    const auto& check = checks::supervisor_status;
    auto path = path_of_supervisor(due.id, "/status");
    auto what = check.request;
    what.path = path;
    auto went = co_await ask_leading_overlord(what);
    if (!went) co_return false;
    if (due.is_in_turn) last_supervisor_ = due.id;
    const bool has_response = went->response.has_value();
    auto seen = observe(*std::move(went), check.parse);
    if (seen.answer) seen.answer->id = due.id;
    if (due.wants_history && seen.answer && seen.answer->kind == SupervisorReport::Kind::absent) {
        what.path = path = path_of_supervisor(due.id, "/history");
        const auto history = co_await ask_leading_overlord(what);
        if (history && history->response &&
            cluster::was_terminated(history->response->status, history->response->body))
            seen.answer->kind = SupervisorReport::Kind::terminated;
    }
    const bool is_stream = seen.answer && seen.answer->kind == SupervisorReport::Kind::stream;
    if (due.wants_spec && is_stream) {
        const auto spec = co_await read_from_overlord(path_of_supervisor(due.id));
        seen.answer->is_bounded = cluster::has_bounds(spec);
    }
    if (due.failed_task && is_stream) {
        const auto tasks =
            co_await read_from_overlord(path_of_error(*due.failed_task, seen.answer->data_source));
        seen.answer->task_error = cluster::error_of_task(tasks, due.id);
    }
    report(check, round, std::move(seen));
    co_return has_response;
}

}  // namespace druidwatch::probes::druid
