#include "probes/druid/master_probe.hpp"

#include <algorithm>

#include "base/url.hpp"
#include "cluster/data/count_schedule.hpp"

namespace druidwatch::probes::druid {

using cluster::Role;

namespace {

Reply<HttpExchange> reply_about_work(Form form, HttpExchange went) {
    Reply<HttpExchange> reply{std::move(went)};
    auto& response = reply.result.response;
    const auto failure = response ? cluster::failure_of_leader_request(
                                        response->status, response->body, response->location)
                                  : std::optional(response.error());
    if (failure) {
        reply.kind = kind_of(*failure);
        reply.error = failure->answer;
    } else if (form == Form::plain && response->status == 200) {
        response->body = "{}";  // the answer has no workers and no load queues
    }
    return reply;
}

}  // namespace

MasterProbe::MasterProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                         const cluster::Master& node)
    : HttpProbe(std::move(context), std::move(dependencies), node),
      properties_(
          poll(checks::master_properties, [this](Round& round) { return ask_properties(round); })) {
    add_role<Role::coordinator>(node);
    add_role<Role::overlord>(node);
    blocking_round_ =
        &poll(roles_.front().leader, [this](Round& round) { return run_blocking_round(round); });
    for (auto& state : roles_)
        poll(state.leads, [this, &state](Round& round) { return ask_leads(state, round); });
}

template <Role R>
void MasterProbe::add_role(const cluster::Master& master) {
    if (master.role(R))
        roles_.push_back(
            {R, checks::is_leader<R>, checks::named_leader<R>, checks::leaders_work<R>});
}

net::Task<void> MasterProbe::ask_leads(RoleState& state, Round& round) {
    auto seen = co_await ask(state.leads);
    // A timeout that is the agent's own fault must not end the leader's term.
    if (!seen || !measure(state.leads.id, round, *seen)) co_return;
    notice_restart(seen->answer);
    record_is_leader(state, seen->answer);
    emit({state.leads, target(), *std::move(seen)});
    reconnect_if_leader_is_missing(state.role);
}

/// The address may be a Service of Kubernetes, and the connection lead to a standby. A new one may
/// lead to the leader. While this address leads in one of its roles, the connection stays: if
/// another process behind the address leads in the other role, the answers would change for ever.
void MasterProbe::reconnect_if_leader_is_missing(Role role) {
    const bool is_standby =
        std::ranges::all_of(roles_, [](const RoleState& one) { return one.is_leader == false; });
    if (is_standby && !dependencies().is_led(role)) reconnect();
}

void MasterProbe::record_is_leader(RoleState& state, const Result<bool>& answer) {
    // A new term repeats all checks, and a count of segments. A leader that fails some requests
    // must not get these after each error. No process restarts within this time.
    constexpr milliseconds same_term_within = 4s;
    const auto now = loop().now().mono;
    if (answer) state.answered_at = now;
    if (!answer && answer.error().http_status >= 500 && now - state.answered_at < same_term_within)
        return;

    auto says = answer ? std::optional(*answer) : std::nullopt;
    // A standby Coordinator that is no Overlord redirects this request for the Overlord.
    if (!answer && answer.error().http_status == 307) says = false;
    const auto before = std::exchange(state.is_leader, says);
    if (says != true) {
        state.has_worked = state.answers_work = false;
        ++state.term;
    }
    if (!says || says == before) return;
    if (state.role == Role::coordinator) unproved_since_.reset();
    if (before) gate().note_new_term();
    // A Service of Kubernetes may lead to another process now. Its properties tell which one leads.
    if (*says) properties_.ask_now();
    if (*says && !store_) {
        // Druid logs each failure with a stack trace, so the fast interval is not used.
        const auto interval = interval_of(checks::store_read).interval;
        store_ = &ask_every({interval, interval}, Cadence::phase_of(target()),
                            [this](Round& round) { return ask_store(round); });
    }
    if (*says) store_->ask_now();
    // After the first answer, the blocking requests have their first round anyway.
    if (std::exchange(state.has_answered, true)) run_blocking_checks_now();
    if (is_leading_coordinator() && !data_) add_checks_of_leader();
    // After the agent's start, the list of workers may have come before this answer.
    if (state.role == Role::overlord && state.answers_work && supervisors_) supervisors_->ask_now();
}

void MasterProbe::notice_restart(const Result<bool>& answer) {
    if (answer) {
        if (properties_recheck_.take_due(loop().now().mono)) properties_.ask_now();
    } else if (answer.error().reason == Reason::refused) {
        properties_recheck_.refused();
    }
}

net::Task<void> MasterProbe::ask_properties(Round& round) {
    const auto& check = checks::master_properties;
    auto seen = observe(*co_await send(check), check.parse);
    properties_recheck_.asked(seen.answer || seen.answer.error().reason == Reason::not_allowed,
                              seen.answered.mono);
    report(check, round, std::move(seen));
}

net::Task<void> MasterProbe::run_blocking_round(Round& round) {
    // The first check may close the gate for the others. So each round begins with another one.
    const auto first = blocking_rounds_++;
    const auto count = 2 * roles_.size();
    for (auto turn = first; turn < first + count; ++turn) {
        auto& state = roles_[turn % count / 2];
        co_await (turn % 2 == 0 ? run(state.leader, round) : ask_work(state, round));
    }
}

net::Task<void> MasterProbe::ask_work(RoleState& state, Round& round) {
    const auto term = state.own_term();
    const bool is_settled = !term || state.has_worked;
    const bool needs_count = !is_settled && state.role == Role::coordinator;
    if (needs_count && dependencies().counts_once) co_return;
    auto went = co_await send_for_work(
        state, needs_count ? checks::loaded_shares.request : state.work.request,
        is_settled ? timeout() : std::max<milliseconds>(timeout(), cluster::first_work_within));
    // While another request to the leader hangs, its work can't be asked for. Then that request
    // shows the work.
    if (!went && term) {
        if (auto hanging =
                gate().hanging_poll(by_role(state.role, "/druid/coordinator/", "/druid/indexer/")))
            went = *std::move(hanging);
    }
    if (!went) {
        if (term == state.own_term()) wait_for_proof(went.error(), *blocking_round_, round);
        co_return;
    }
    const bool has_no_workers = report_work(state, term, *std::move(went), round);
    if (has_no_workers && dependencies().had_workers()) co_await run(checks::autoscaling, round);
}

net::Task<Passage> MasterProbe::send_for_work(const RoleState& state, cluster::CheckRequest what,
                                              milliseconds within) {
    auto refusal = Refusal::busy;
    const bool is_count = what.precondition == cluster::Precondition::polls_segments;
    const auto send_in = [&](Form form) -> net::Task<std::optional<Reply<HttpExchange>>> {
        auto went = form == Form::special
                        ? co_await send(what, within)
                        : co_await send_plainly_for_work(state.role, is_count, within);
        if (went) co_return reply_about_work(form, *std::move(went));
        refusal = went.error();
        co_return std::nullopt;
    };
    auto went = co_await special().ask<HttpExchange>(state.work, std::string(what.path), send_in);
    co_return went ? Passage(*std::move(went)) : std::unexpected(refusal);
}

net::Task<Passage> MasterProbe::send_plainly_for_work(Role role, bool is_count,
                                                      milliseconds within) {
    if (is_count) {
        auto went = co_await send(cluster::plain_count_request, within);
        // Else the gate's own request for the proof has failed, which no user sends either.
        if (!went || went->attempted.ends_with(cluster::plain_count_request.path)) co_return went;
    }
    co_return co_await send(cluster::plain_leader_request(role), within);
}

bool MasterProbe::report_work(RoleState& state, std::optional<unsigned> term, HttpExchange went,
                              Round& round) {
    const auto body =
        wants_guesses_ && went.response && state.role == Role::overlord ? went.response->body : "";
    auto seen = observe(std::move(went), cluster::parse_leader_request);
    // After a timeout, the next request must be the same one. Only then does the gate report that
    // it still hangs.
    const bool hangs = !seen.answer && seen.answer.error().reason == Reason::timed_out;
    const bool works = seen.answer && seen.answer->fate == cluster::LeaderRequest::Status::answered;
    const bool is_error = !seen.answer && seen.answer.error().http_status >= 500;
    // The answer says nothing about a term that began meanwhile. An error does not undo the count.
    if (!hangs && !is_error) state.has_worked = term == state.term && works;
    const bool has_no_workers = works && seen.answer->usable_workers == 0U;
    report(state.work, round, std::move(seen));
    const bool is_first = !std::exchange(state.answers_work, works) && works;
    if (is_first && data_) data_->ask_now();
    if (is_first && store_ && is_store_held_back_) store_->ask_now();
    if (works && state.role == Role::overlord) follow_workers(body, is_first);
    return has_no_workers;
}

void MasterProbe::wait_for_proof(Refusal refusal, Poller& poller, Round& round) {
    if (is_about_node(refusal)) return;
    const auto now = loop().now();
    unproved_since_ = unproved_since_.value_or(now.mono);
    const auto waited = std::chrono::ceil<milliseconds>(now.mono - *unproved_since_);
    poller.ask_again_within(std::max(waited, 125ms));
    // A new leader lists its duties within milliseconds.
    if (refusal != Refusal::not_polling || waited < 1s) return;
    report(roles_.front().work, round,
           {.asked = now + -1ms,
            .answered = now,
            .answer = std::unexpected(Failure{Reason::unavailable,
                                              "GET " + std::string(checks::duties.request.path),
                                              {},
                                              "it lists no duties"})});
}

void MasterProbe::add_checks_of_leader() {
    data_ = &ask_every(interval_of(checks::loaded_shares), Cadence::phase_of(target()),
                       [this](Round& round) { return ask_about_data(round); });
    poll(checks::duties, [this](Round& round) { return ask_duties(round); }).ask_now();
    for_each_check(cluster::checks_of<cluster::Master>, [this](const auto& check) {
        if (check.schedule == cluster::Schedule::while_leading) poll_while_leading(check);
    });
    if (dependencies().known_settings)
        settings_ = &ask_every({15s, 15s}, Cadence::phase_of(target()),
                               [this](Round& round) { return ask_coordinator_settings(round); });
    if (!dependencies().lists_processes) return;
    auto& listing = poll_while_leading(checks::coordinator_processes);
    // While a process is missing, another one may have replaced it. So the list is wanted sooner.
    const auto soon = interval_of(checks::coordinator_processes).fast;
    ask_every({soon, soon}, Cadence::phase_of(target()),
              [this, &listing](Round&) -> net::Task<void> {
                  if (is_leading_coordinator() && dependencies().is_any_missing())
                      listing.ask_now();
                  co_return;
              });
}

template <class T>
Poller& MasterProbe::poll_while_leading(const Check<T>& check) {
    auto& poller = poll(check, [this, &check](Round& round) -> net::Task<void> {
        if (auto seen = co_await ask_if_leading(check)) report(check, round, *std::move(seen));
    });
    poller.ask_now();
    return poller;
}

template <class T>
net::Task<std::optional<cluster::Observation<T>>> MasterProbe::ask_if_leading(
    const Check<T>& check, milliseconds at_least) {
    if (!is_leading_coordinator()) co_return std::nullopt;
    auto went = co_await send(check.request, std::max(timeout(), at_least));
    // A master that has just stopped leading redirects.
    if (!went || (went->response && went->response->status == 307)) co_return std::nullopt;
    // An alert may follow from this answer at once, and its first message must name the change.
    using enum cluster::Change::Kind;
    if constexpr (std::same_as<T, cluster::Rules>) co_await tell_changes(rules, *went);
    if constexpr (std::same_as<T, cluster::DynamicConfig>)
        co_await tell_changes(coordinator_config, *went);
    co_return observe(*std::move(went), check.parse);
}

/// Also asks whether the duties are paused, because the list of duties does not say so.
net::Task<void> MasterProbe::ask_duties(Round& round) {
    const auto config = co_await ask_if_leading(checks::dynamic_config);
    if (config) report(checks::dynamic_config, round, *config);
    if (config && !config->answer &&
        cluster::probe_status_of(config->answer.error().reason) != cluster::ProbeStatus::rejected)
        co_return report_duties(round, {.asked = config->asked,
                                        .answered = config->answered,
                                        .answer = std::unexpected(config->answer.error())});
    // Also without the configuration: the last request for the duties may still hang.
    auto seen = co_await ask_if_leading(checks::duties);
    if (!seen || (seen->answer && !config)) co_return;
    if (seen->answer && config->answer) {
        for (auto& group : seen->answer->groups) group.paused = config->answer->is_paused;
    }
    const bool is_before_32 = seen->answer && !seen->answer->are_listed;
    report_duties(round, *std::move(seen));
    if (!is_before_32) co_return;
    if (auto queues = co_await ask_if_leading(checks::load_queues))
        report(checks::load_queues, round, *std::move(queues));
}

void MasterProbe::report_duties(Round& round, cluster::Observation<cluster::Duties> seen) {
    report(checks::duties, round, std::move(seen));
    has_asked_duties_ = true;
    data_->ask_now();
}

net::Task<void> MasterProbe::ask_about_data(Round& round) {
    data_->ask_again_within(1s);  // with an interval so short, a slow count would miss rounds
    // Until a new leader has done its work once, a count would wait for the metadata store.
    const bool may_count = dependencies().counts_once ? has_asked_duties_ && !has_counted_once_
                                                      : roles_.front().answers_work;
    if (!may_count) co_return;
    if (!dependencies().due_data_check(target())) co_return co_await ask_about_sizes(round);
    co_await run_if_due(checks::coordinator_servers, round);
    co_await run_if_due(checks::rules, round);
    if (dependencies().counts_once) co_return co_await count_once(round);
    co_await run_if_due(checks::loaded_shares, round, cluster::count_timeout);
    co_await run_if_due(checks::unavailable_segments, round, cluster::count_timeout);
    co_await run_if_due(checks::missing_replicas, round, cluster::count_timeout);
}

net::Task<void> MasterProbe::ask_about_sizes(Round& round) {
    const auto* due = dependencies().due_check_of_sizes(target());
    if (due == &checks::loaded_sizes) {
        if (auto seen = co_await ask_if_leading(checks::loaded_sizes, cluster::count_timeout))
            report(checks::loaded_sizes, round, *std::move(seen));
    } else if (due == &checks::time_chunks) {
        co_await ask_time_chunks(round);
    } else if (due == &checks::rule_change && !does_store_fail_) {
        co_await ask_rule_change(round);
    }
}

net::Task<void> MasterProbe::ask_time_chunks(Round& round) {
    const auto name = dependencies().view().data->sizes->rewritten()->first;
    auto what = checks::time_chunks.request;
    const auto path = fmt::format("{}{}/intervals?simple", what.path, url_encoded(name));
    what.path = path;
    auto went = co_await send(what, std::max(timeout(), cluster::count_timeout));
    if (!went) co_return;
    auto seen = observe(*std::move(went), checks::time_chunks.parse);
    if (seen.answer) seen.answer->name = name;
    report(checks::time_chunks, round, std::move(seen));
}

/// Reports the newer of two changes: of the rules of the data source, and of the default rules.
net::Task<void> MasterProbe::ask_rule_change(Round& round) {
    const auto& data = *dependencies().view().data;
    const std::array names{data.sizes->unconfirmed()->first, data.default_rule};
    cluster::Observation<cluster::RuleChange> newest{.asked = loop().now()};
    for (const auto& name : names) {
        auto what = checks::rule_change.request;
        const auto path = fmt::format("{}{}/history?count=1", what.path, url_encoded(name));
        what.path = path;
        auto went = co_await send(what, timeout());
        if (!went && name == names.front()) co_return;
        if (!went) break;
        const auto change = observe(*std::move(went), checks::rule_change.parse).answer;
        // An entry about the data source tells more than an error about the default rules.
        if (change ? change->at > newest.answer->at : newest.answer->name.empty())
            newest.answer = change;
        if (!change) break;
    }
    newest.answered = loop().now();
    report(checks::rule_change, round, std::move(newest));
}

/// Monitoring systems run `check` every minute, so a healthy Coordinator gets only one count: that
/// of the missing replicas. The other two follow if that count does not prove that all is loaded.
net::Task<void> MasterProbe::count_once(Round& round) {
    auto& state = roles_.front();
    const auto term = state.own_term();
    if (dependencies().due_data_check(target()) != &checks::loaded_shares) co_return;
    co_await run(checks::load_queues, round);
    const bool begins_with_replicas = dependencies().is_last_run_current(target());
    auto went = co_await send(
        begins_with_replicas ? checks::missing_replicas.request : checks::loaded_shares.request,
        cluster::count_timeout);
    if (!went) co_return wait_for_proof(went.error(), *data_, round);
    has_counted_once_ = true;
    auto work = went;
    if (reply_about_work(Form::special, *went).kind == ReplyKind::unexplained)
        work = co_await send_for_work(state, checks::loaded_shares.request, cluster::count_timeout);
    report_work(state, term, work.value_or(*went), round);
    if (!begins_with_replicas) {
        co_await report_shares(observe(*std::move(went), checks::loaded_shares.parse), round);
        co_await run_if_due(checks::unavailable_segments, round, cluster::count_timeout);
        co_return co_await run_if_due(checks::missing_replicas, round, cluster::count_timeout);
    }
    const auto replicas = observe(*std::move(went), checks::missing_replicas.parse);
    if (auto implied = replicas.answer ? counts_implied_by(*replicas.answer) : std::nullopt) {
        report(checks::loaded_shares, round,
               {.asked = replicas.asked, .answered = replicas.answered, .answer = implied->first});
        report(checks::unavailable_segments, round,
               {.asked = replicas.asked, .answered = replicas.answered, .answer = implied->second});
    } else {
        if (auto seen = co_await ask_if_leading(checks::loaded_shares, cluster::count_timeout))
            co_await report_shares(*std::move(seen), round);
        co_await run_if_due(checks::unavailable_segments, round, cluster::count_timeout);
    }
    report(checks::missing_replicas, round, replicas);
}

/// While Historicals load segments, only a second count shows that the share rises.
net::Task<void> MasterProbe::report_shares(cluster::Observation<cluster::LoadedShares> seen,
                                           Round& round) {
    constexpr milliseconds between_counts = 1500ms;
    const auto is_short = [](const auto& source) { return source.second < 100; };
    const bool may_rise = seen.answer && std::ranges::any_of(seen.answer->percent, is_short);
    report(checks::loaded_shares, round, std::move(seen));
    if (!may_rise) co_return;
    co_await loop().wheel().sleep_until(loop().in(between_counts));
    if (auto again = co_await ask_if_leading(checks::loaded_shares, cluster::count_timeout))
        report(checks::loaded_shares, round, *std::move(again));
}

template <class T>
net::Task<void> MasterProbe::run_if_due(const Check<T>& check, Round& round,
                                        milliseconds at_least) {
    if (dependencies().due_data_check(target()) != &check) co_return;
    if (auto seen = co_await ask_if_leading(check, at_least))
        report(check, round, *std::move(seen));
}

bool MasterProbe::is_leading_coordinator() const {
    return std::ranges::any_of(roles_, [](const RoleState& one) {
        return one.role == Role::coordinator && one.is_leader == true;
    });
}

}  // namespace druidwatch::probes::druid
