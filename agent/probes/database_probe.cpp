#include "probes/database_probe.hpp"

namespace druidwatch::probes {

using cluster::DatabaseState;
using cluster::Trigger;

namespace {

/// The first pause between the early logins to an endpoint once there is a primary again. Later
/// pauses are as long as the time since then, because MySQL and MariaDB may get only a few early
/// logins (`LoginBackoff::most_early`).
constexpr milliseconds first_pause = 5s;

const auto& check_of(DatabaseProbe::Kind kind) {
    if (kind == DatabaseProbe::Kind::node) return checks::database_node;
    return kind == DatabaseProbe::Kind::login ? checks::database_login : checks::database_endpoint;
}

}  // namespace

DatabaseProbe::DatabaseProbe(ProbeContext context, const Endpoint& endpoint, Kind kind,
                             std::string counted_login)
    : Probe(context, Tier::metadata, to_string(endpoint)),
      host_(endpoint.host),
      kind_(kind),
      check_(check_of(kind)),
      login_(std::move(counted_login)),
      logins_(login_.empty() ? std::make_shared<LoginMemory>() : std::move(context.logins)),
      poller_(ask_every(check_, [this](Round& round) { return ask(round); })) {}

void DatabaseProbe::ask_now(Trigger trigger) { poller_.ask_now(trigger); }

void DatabaseProbe::look_for_primary() {
    primary_found_at_ = next_early_login_ = loop().now().mono;
    retry_password();
    ask_now();
}

void DatabaseProbe::session_lost() {
    if (stopped() || !keeps_session()) return;
    if (close_detector_.closed(loop().now().mono) == net::Loss::unexpected) {
        poller_.ask_now(Trigger::connection_closed);
    }
}

/// `went_on`: the login began in an earlier round, which has noted it.
void DatabaseProbe::note_failed_login(const Failure& failure, Monotonic now, bool went_on) {
    auto trace = trace_of_login();
    if (went_on && trace != LoginTrace::nothing && trace != LoginTrace::wrong_password) return;
    if (trace == LoginTrace::wrong_password && keeps_session() &&
        std::exchange(has_password_worked_, false))
        retry_password();
    const bool is_counted = !login_.empty();
    if (is_counted && trace == LoginTrace::waiting) trace = LoginTrace::unfinished;
    logins_->failed(login_, failure, now, trace);
}

net::Task<void> DatabaseProbe::ask(Round& round) {
    if (!is_needed_()) co_return;
    const auto until = deadline();
    const bool stays_open = keeps_session() && !is_session_in_the_way_();
    cluster::Observation<DatabaseState> seen{.asked = loop().now()};
    if (const auto now = seen.asked.mono; primary_found_at_ && now >= next_early_login_) {
        next_early_login_ =
            now + std::max<Monotonic::duration>(first_pause, now - *primary_found_at_);
        logins_->retry_connection(login_);
    }
    if (seen.asked.mono >= password_retry_at_) {
        password_retry_at_ = Monotonic::max();
        logins_->retry_password(login_);
    }
    if (std::exchange(wants_new_session_, false) && connected()) {
        reconnected_at_ = seen.asked.mono;
        close_session();
    }
    const auto failure = logins_->holds_back(login_, seen.asked.mono);
    if (!failure && (!keeps_session() || trace_of_login() == LoginTrace::hanging)) {
        // A new connection may lead to another server than the one that does not answer.
        close_session();
        // The name may lead to another server than before. `read_state` connects to what it finds
        // here.
        std::ignore = co_await loop().resolver().resolve(host_, until, net::Resolver::fresh_for);
    }
    const auto trace = trace_of_login();
    const bool goes_on = trace == LoginTrace::waiting || trace == LoginTrace::hanging;
    if (failure && !connected() && !goes_on) {
        // It is too early for the next login. Equal times say that the server was not asked.
        seen.asked = seen.answered = loop().now();
        seen.answer = std::unexpected(*failure);
        report(check_, round, std::move(seen));
        co_return;
    }
    seen.answer = co_await read_state(seen.asked, until);
    seen.answered = loop().now();
    if (seen.answer) {
        close_detector_.answered();
    } else {
        close_detector_.failed();
        if (kind_ == Kind::login) poller_.ask_again_within(5s);
    }
    // If a check failed but the session goes on, the login did not fail.
    if (connected()) {
        logins_->succeeded(login_);
        has_password_worked_ = true;
        if (!stays_open) close_session();
    } else if (!seen.answer && seen.answer.error().reason != Reason::local) {
        note_failed_login(seen.answer.error(), seen.answered.mono, goes_on);
    }
    report(check_, round, std::move(seen));
}

}  // namespace druidwatch::probes
