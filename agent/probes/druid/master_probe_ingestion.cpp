// The round of `MasterProbe` about ingestion.

#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

bool MasterProbe::lists_workers() const {
    const auto* overlord = dependencies().view().masters.find(target());
    const auto* seen =
        overlord ? overlord->role(cluster::Role::overlord)->request.last_answer() : nullptr;
    return seen && seen->answer->workers;
}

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
    if (dependencies().had_workers() && lists_workers()) co_await ask_task_runner(round);
    co_await ask_supervisors(round);
    co_await ask_overlord_settings(round);
    // While the store fails, Druid repeats this read for minutes, and logs each failure.
    if (!dependencies().caller.is_command && may_read_store()) co_await ask_tasks(round);
    co_await ask_about_arrivals(round);
}

net::Task<std::string> MasterProbe::read_from_overlord(std::string path) {
    auto what = checks::supervisor_status.request;
    what.path = path;
    const auto went = co_await ask_leading_overlord(what);
    co_return went && went->response && went->response->status == 200 ? went->response->body : "";
}

}  // namespace druidwatch::probes::druid
