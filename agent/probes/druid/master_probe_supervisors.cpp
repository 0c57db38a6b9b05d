// The questions of `MasterProbe` about ingestion.

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::SupervisorReport;

void MasterProbe::follow_workers(std::string_view workers, bool is_first_of_term) {
    if (!dependencies().next_supervisors) return;
    if (std::exchange(wants_guesses_, false)) guesses_ = cluster::supervisors_of_tasks(workers);
    if (!supervisors_) {
        supervisors_ = &ask_every(interval_of(checks::supervisor_list), Cadence::phase_of(target()),
                                  [this](Round& round) { return ask_supervisors(round); });
    }
    if (is_first_of_term) supervisors_->ask_now();
}

net::Task<std::optional<HttpExchange>> MasterProbe::ask_leading_overlord(
    cluster::CheckRequest what) {
    const auto& overlord = roles_.back();
    const auto term = overlord.own_term();
    if (!term || !overlord.answers_work) co_return std::nullopt;
    SendOptions options{.timeout = timeout(),
                        .interval = interval_of(checks::supervisor_list).interval};
    auto went = co_await gate().send(dependencies().caller, what, std::move(options));
    if (!went || term != overlord.own_term()) co_return std::nullopt;
    const bool has_stopped_leading =
        went->response && (went->response->status == 307 || went->response->status == 503);
    co_return has_stopped_leading ? std::nullopt : std::optional(*std::move(went));
}

net::Task<void> MasterProbe::ask_supervisors(Round& round) {
    auto went = co_await ask_leading_overlord(checks::supervisor_list.request);
    if (!went) co_return;
    auto list = observe(*std::move(went), checks::supervisor_list.parse);
    const bool is_answered = list.answer.has_value();
    if (is_answered) {
        auto guesses = guesses_;
        std::ranges::copy(dependencies().data_sources, std::back_inserter(guesses));
        std::erase_if(guesses, [&](const std::string& id) {
            return std::ranges::binary_search(list.answer->ids, id);
        });
        sort_without_doubles(guesses);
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
        return fmt::format("{}/{}/{}", cluster::supervisors_path,
                           boost::urls::encode(question.id, boost::urls::unreserved_chars), end);
    };
    auto path = path_of("status");
    auto what = check.request;
    what.path = path;
    auto went = co_await ask_leading_overlord(what);
    if (!went) co_return false;
    last_supervisor_ = question.id;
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
    report(check, round, std::move(seen));
    co_return has_response;
}

}  // namespace druidwatch::probes::druid
