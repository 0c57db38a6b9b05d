#include "probes/zookeeper/handshake_probe.hpp"

namespace druidwatch::probes::zookeeper {
namespace {

// Short, because the request to close may be lost. Then the member keeps the session for this time.
constexpr milliseconds new_session_timeout{6s};
constexpr milliseconds close_timeout{250};

}  // namespace

HandshakeProbe::HandshakeProbe(ProbeContext context, std::string ensemble,
                               std::vector<Member> members)
    : Probe(std::move(context), Tier::zookeeper, std::move(ensemble)) {
    const auto count = static_cast<int>(members.size());
    const auto intervals = interval_of(checks::new_session);
    const config::PollInterval each{.interval = count * intervals.interval, .fast = intervals.fast};
    for (int i = 0; i < count; ++i) {
        const auto index = static_cast<std::size_t>(i);
        auto& asked =
            asked_.emplace_back(Asked{.member = std::move(members[index]), .poller = nullptr});
        asked.poller = &ask_every(each, i * intervals.interval,
                                  [this, &asked](Round& round) { return ask(asked, round); });
    }
}

void HandshakeProbe::ask_now(std::size_t member, cluster::Trigger trigger) {
    asked_.at(member).poller->ask_now(trigger);
}

void HandshakeProbe::ask_all_soon() {
    if (postponed_) return;
    if (loop().now().mono < next_round_) {
        postponed_ = std::make_unique<net::Timer>(loop().wheel(), next_round_, [this] {
            const auto due = std::move(postponed_);
            ask_all_soon();
        });
        return;
    }
    next_round_ = loop().in(rounds_apart);
    for (auto& asked : asked_) asked.poller->ask_now();
}

net::Task<void> HandshakeProbe::ask(Asked& asked, Round& round) {
    const auto until = loop().in(loop().with_own_delay(std::min(timeout(), max_wait)));
    cluster::Observation<cluster::NewSession> seen{.asked = loop().now()};
    auto session = co_await Session::open(loop(), asked.member, new_session_timeout, until);
    Result<void> committed;
    if (session) committed = co_await commit_where_demanded(*session, asked, until);
    seen.answered = loop().now();
    if (!session) {
        seen.answer = std::unexpected(std::move(session.error()));
    } else if (committed) {
        cluster::NewSession granted{.read_only = session->granted().read_only};
        granted.wants_authentication = co_await close_session(*session, asked);
        if (granted.wants_authentication) let_expire(*std::move(session), asked);
        seen.answer = granted;
    } else if (committed.error().reason == Reason::authentication) {
        seen.answer = cluster::NewSession{.wants_authentication = pause_if_no_login_helps(asked)};
    } else {
        seen.answer = std::unexpected(std::move(committed.error()));
    }
    report(checks::new_session, round, std::move(seen), asked.member.node());
}

net::Task<Result<void>> HandshakeProbe::commit_where_demanded(Session& session, const Asked& asked,
                                                              Monotonic deadline) {
    const bool is_spared = loop().now().mono < asked.spared_until;
    if (!demands_commits_ || session.granted().read_only || is_spared) co_return Result<void>{};
    if (asked.enforces_authentication) {
        auto known = co_await session.authenticate(deadline);
        if (!known) co_return known;
    }
    co_return co_await session.prove_quorum_by_write(deadline);
}

/// Closes the session. Returns true if the member refuses even that, and we have no login that
/// helps.
net::Task<bool> HandshakeProbe::close_session(Session& session, Asked& asked) {
    if (loop().now().mono < asked.spared_until) co_return true;
    const auto until = loop().in(close_timeout);
    auto left =
        asked.enforces_authentication ? co_await session.authenticate(until) : Result<void>{};
    if (left) left = co_await session.close(until);
    co_return !left && left.error().reason == Reason::authentication &&
        pause_if_no_login_helps(asked);
}

/// Keeps a session that can't be closed until the member ends it. If the agent hangs up, the member
/// logs a stack trace. Keeps only a few, because they count toward maxClientCnxns.
void HandshakeProbe::let_expire(Session session, Asked& asked) {
    constexpr std::size_t most_kept = 6;
    std::erase_if(asked.expiring, [&](const auto& one) { return one.first <= loop().now().mono; });
    // A member ends sessions once in each tick, which is at most half of their timeout.
    const auto expired = loop().in(session.granted().timeout * 3 / 2);
    if (asked.expiring.size() < most_kept) asked.expiring.emplace_back(expired, std::move(session));
}

/// Notes that the member demands a login, so the probe logs in next time. If no login can help,
/// sends no requests for `refused_pause` and returns true.
bool HandshakeProbe::pause_if_no_login_helps(Asked& asked) {
    const bool has_logged_in = std::exchange(asked.enforces_authentication, true);
    if (asked.member.digest && !has_logged_in) return false;
    asked.spared_until = loop().in(refused_pause);
    return true;
}

}  // namespace druidwatch::probes::zookeeper
