// The check of `MasterProbe` whether a leader reaches the metadata store.

#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

namespace {

/// After a change of the result, the leader is asked more often. That shows whether the fault
/// lasts, or comes and goes.
constexpr milliseconds store_is_suspect_for = 1min;
constexpr milliseconds pause_while_store_is_suspect = 3s;

bool has_timed_out(const HttpExchange& went) {
    return !went.response && went.response.error().reason == Reason::timed_out;
}

/// The plain answer has the last change, which is of no interest.
void drop_last_change(HttpExchange& went) {
    if (went.response && went.response->body.starts_with('[')) went.response->body = "[]";
}

Reply<HttpExchange> reply_about_store(Form form, HttpExchange went) {
    if (form == Form::plain) drop_last_change(went);
    const auto read = observe(went, checks::store_read.parse).answer;
    if (!read) return {std::move(went), kind_of(read.error()), read.error().answer};
    using enum cluster::StoreRead::Status;
    if (read->status == not_offered && went.response->status == 200)
        return {std::move(went), ReplyKind::unexplained, "the answer is no empty list"};
    return {std::move(went), read->status == succeeded ? ReplyKind::works : ReplyKind::explained};
}

}  // namespace

net::Task<void> MasterProbe::ask_store(Round& round) {
    const auto led = std::ranges::find(roles_, std::optional(true), &RoleState::is_leader);
    if (led == roles_.end()) co_return;
    // If the reason is known, a second read would only hang, too, and take the gate's last place.
    const bool is_explained =
        does_store_fail_ && (!led->answers_work || dependencies().has_lost_primary());
    auto what = checks::store_read.request;
    what.path = cluster::store_read_path(led->role);
    if (is_explained) what.cost = cluster::Cost::reads_store;
    auto went = co_await read_store(led->role, what);
    is_store_held_back_ = !went;
    if (!went && went.error() == Refusal::count_is_open)
        co_return report_store(gate().as_failure(went.error(), what), round);
    if (!went) co_return store_->ask_again_within(1s);

    if (has_timed_out(*went)) {
        if (!does_store_fail_) {
            report_store(*went, round);
            blocking_round_->ask_now();  // to see whether only the store hangs
        }
        went = co_await gate().wait_longer(*std::move(went), cluster::StoreRead::patience);
        if (has_timed_out(*went) && went->asked.mono > last_awaited_read_) {
            last_awaited_read_ = went->asked.mono;
            spawn(await_late_read(*went, round));
        }
    }
    const bool has_stopped_leading =
        went->response && (went->response->status == 307 || went->response->status == 503);
    if (!has_stopped_leading) report_store(*std::move(went), round);
}

net::Task<void> MasterProbe::await_late_read(HttpExchange hanging, Round round) {
    // A wait keeps the connection open. With short waits, the gate can still give the read up.
    for (milliseconds patience = cluster::StoreRead::patience + 1s;
         has_timed_out(hanging) && patience <= cluster::SlowRead::longest; patience += 1s)
        hanging = co_await gate().wait_longer(std::move(hanging), patience);
    drop_last_change(hanging);
    auto seen = observe(std::move(hanging), checks::store_read.parse);
    if (seen.answer == cluster::StoreRead()) report(checks::store_read, round, std::move(seen));
}

net::Task<Passage> MasterProbe::read_store(cluster::Role role, cluster::CheckRequest what) {
    auto refusal = Refusal::busy;
    const auto send_in = [&](Form form) -> net::Task<std::optional<Reply<HttpExchange>>> {
        auto request = what;
        if (form == Form::plain) request.path = cluster::plain_store_read_path(role);
        SendOptions options{.timeout = timeout(),
                            .interval = interval_of(checks::store_read).interval};
        auto went = co_await gate().send(dependencies().caller, request, std::move(options));
        if (!went) {
            refusal = went.error();
            co_return std::nullopt;
        }
        auto reply = reply_about_store(form, *std::move(went));
        reply.is_more_exact = reply.kind == ReplyKind::explained;
        co_return reply;
    };
    auto went = co_await special().ask<HttpExchange>(checks::store_read, {}, send_in);
    co_return went ? Passage(*std::move(went)) : std::unexpected(refusal);
}

void MasterProbe::report_store(HttpExchange went, Round& round) {
    auto seen = observe(std::move(went), checks::store_read.parse);
    const auto now = loop().now().mono;
    const bool fails = !seen.answer || seen.answer->status == cluster::StoreRead::Status::failed;
    if (std::exchange(does_store_fail_, fails) != fails)
        store_is_suspect_until_ = now + store_is_suspect_for;
    if (now < store_is_suspect_until_) store_->ask_again_within(pause_while_store_is_suspect);
    report(checks::store_read, round, std::move(seen));
}

}  // namespace druidwatch::probes::druid
