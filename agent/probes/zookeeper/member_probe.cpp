#include "probes/zookeeper/member_probe.hpp"

#include "probes/zookeeper/member_answers.hpp"
#include "probes/zookeeper/membership_check.hpp"

namespace druidwatch::probes::zookeeper {

using cluster::Observation;
using cluster::ServerMode;
using cluster::ServerState;
using cluster::Trigger;

namespace {

constexpr std::size_t short_answer = 1024;

// This check is asked only when `want_admin` wants it.
constexpr config::PollInterval only_when_wanted{.interval = 24h, .fast = 24h};

// Whether the member could be reached. If it could not, it does not answer other words either.
bool was_reached(const Result<bool>& answer) {
    if (answer) return true;
    const auto reason = answer.error().reason;
    return reason != Reason::refused && reason != Reason::unreachable &&
           reason != Reason::timed_out && reason != Reason::tls && reason != Reason::expired &&
           reason != Reason::local;
}

}  // namespace

MemberProbe::MemberProbe(ProbeContext context, Member member, AdminLocation::Places admin,
                         std::string base_path, Listener listener)
    : Probe(std::move(context), Tier::zookeeper, member.node()),
      member_(std::move(member)),
      admin_(loop(), std::move(admin), member_.endpoint, timeout()),
      listener_(std::move(listener)),
      session_(loop(), member_, std::move(base_path), timeout(),
               {.on_lost = [this](const Failure& failure) { session_lost(failure); },
                .on_overdue =
                    [this] {
                        if (!stopped() && listener_.on_overdue) listener_.on_overdue();
                    },
                .on_zxid = [this](std::uint64_t zxid, Instant asked,
                                  Instant reported) { emit_zxid(zxid, asked, reported); },
                .on_base_node =
                    [this](Observation<cluster::NodeCreation> seen) {
                        emit({checks::base_node, target(), std::move(seen)});
                    }}),
      state_(loop(), member_, timeout()),
      commands_(ask_every(checks::mntr, [this](Round& round) { return send_commands(round); })),
      admin_retries_(std::min<milliseconds>(1s, interval_of(checks::mntr).interval),
                     10 * interval_of(checks::mntr).interval),
      conf_(ask_every(checks::conf, [this](Round& round) { return ask_conf(round); })),
      admin_search_(ask_every(only_when_wanted, 0ms, [this](Round&) { return find_admin(); })) {}

void MemberProbe::on_start() { spawn(session_.keep()); }

void MemberProbe::ask_membership() { conf_.ask_now(); }

void MemberProbe::session_lost(const Failure& failure) {
    if (stopped()) return;
    // The member may have started again, with another whitelist or another list of servers.
    state_.forget_whitelist();
    ++sessions_lost_;
    membership_known_ = false;
    admin_.forget();
    wants_admin_ = false;
    commands_.ask_now(Trigger::connection_closed);
    if (listener_.on_lost) listener_.on_lost(failure);
}

net::Task<void> MemberProbe::send_commands(Round& round) {
    auto said = co_await send_command(loop(), member_, "ruok", deadline(), short_answer);
    auto ruok = observe(std::move(said), parse_ruok);
    if (!was_reached(ruok.answer)) {
        membership_known_ = false;
        report(checks::mntr, round,
               Observation<ServerState>{.asked = ruok.asked,
                                        .answered = ruok.answered,
                                        .answer = std::unexpected(ruok.answer.error())});
        report(checks::ruok, round, std::move(ruok));
        co_return;
    }
    const bool closed = !ruok.answer && ruok.answer.error().reason == Reason::not_allowed;
    if (!closed) report(checks::ruok, round, ruok);
    auto state = co_await state_.ask(admin_.known());
    // Any other answer proves as much as `imok`. `srvr` needs no place in the whitelist, and a
    // member answers it even if it does not serve (StatCommand.java).
    if (closed && state.answer) ruok.answer = true;
    if (closed) report(checks::ruok, round, std::move(ruok));
    take_note(state);
    const auto id = state.answer ? state.answer->told_by : checks::mntr.id;
    if (measure(id, round, state)) emit({checks::mntr, target(), std::move(state)});
}

void MemberProbe::take_note(const Observation<ServerState>& seen) {
    if (!seen.answer || stopped()) return;
    early_rounds_left_ =
        seen.answer->log_queue.may_have_backlog() ? std::max(0, early_rounds_left_ - 1) : 0;
    if (early_rounds_left_ > 0) commands_.ask_again_within(1s);
    const bool serves = seen.answer->mode != ServerMode::not_serving;
    const bool served = std::exchange(serves_, serves);
    // A member that does not serve does not tell its client port, so its AdminServer can't be found
    // then. The pauses between two looks have grown meanwhile.
    if (serves && !served && !admin_.known()) admin_.forget();
    // A leader with leaderServes=no says to every word that it does not serve. Only its AdminServer
    // says that it leads.
    if (seen.answer->told_by == "srvr" || !serves) want_admin();
    if (!serves) return;
    const auto before = std::exchange(mode_, seen.answer->mode);
    const bool changed = before && before != mode_;
    if (changed || !membership_known_) conf_.ask_now();
    if (seen.answer->zxid) emit_zxid(*seen.answer->zxid, seen.asked, seen.answered);
    session_.try_now();
}

void MemberProbe::emit_zxid(std::uint64_t zxid, Instant asked, Instant answered) const {
    emit({checks::ping, target(), {.asked = asked, .answered = answered, .answer = zxid}});
}

void MemberProbe::want_admin() {
    wants_admin_ = true;
    if (admin_.may_look()) admin_search_.ask_now();
}

net::Task<void> MemberProbe::find_admin() {
    if (!wants_admin_ || !admin_.may_look() || !co_await admin_.look()) co_return;
    commands_.ask_now();
    conf_.ask_now();
}

net::Task<void> MemberProbe::ask_conf(Round& round) {
    const auto sessions_lost = sessions_lost_;
    auto seen = co_await ask_membership_of(loop(), member_, admin_.known(), timeout());
    const bool is_closed = !seen.answer && seen.answer.error().reason == Reason::not_allowed;
    // If it is not allowed, asking again does not help. If the member has started again meanwhile,
    // the answer may be from before.
    membership_known_ = sessions_lost == sessions_lost_ && (seen.answer || is_closed);
    if (is_closed) want_admin();
    if (seen.answer) admin_retries_.begin_anew();
    // If the AdminServer is known but did not tell it either, it may have been slow, so ask again.
    if (is_closed && admin_.known()) conf_.ask_again_within(admin_retries_.next_pause());
    report(checks::conf, round, std::move(seen));
}

}  // namespace druidwatch::probes::zookeeper
