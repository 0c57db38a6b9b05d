#include "analysis/zookeeper/ensemble.hpp"

#include <fmt/format.h>

#include "analysis/zookeeper/new_sessions.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::Membership;
using cluster::MembershipStatus;
using cluster::ProbeStatus;
using cluster::ServerMode;
using cluster::ZooKeeperMember;
using cluster::ZooKeeperView;

/// The server id of each member in the ensemble's list. Without a list, all members that are no
/// observers are numbered.
std::vector<ServerId> ids_of(const ZooKeeperView& view, const cluster::Memberships& memberships,
                             const ServerIds& voters) {
    auto ids = memberships.ids;
    if (memberships.of_the_ensemble) return ids;
    auto next = voters.begin();
    for (std::size_t i = 0; i < ids.size() && next != voters.end(); ++i) {
        if (!view.members[i].observes()) ids[i] = *next++;
    }
    return ids;
}

/// The quorum as the ensemble's list of servers defines it. Without a list, it is a majority. Then
/// the number of voters is what a member tells, or else the number of watched members that are no
/// observers.
QuorumSystem quorum_of(const ZooKeeperView& view, const Membership* membership, Monotonic now) {
    if (membership) return QuorumSystem(*membership);
    auto voters = static_cast<int>(
        std::ranges::count_if(view.members, [](const auto& one) { return !one.observes(); }));
    for (const auto& member : view.members) {
        const auto* state = member.state.current(now);
        if (state && state->quorum_size) voters = *state->quorum_size;
    }
    ServerIds ids;
    for (ServerId id = 1; id <= voters; ++id) ids.insert(id);
    return QuorumSystem::majority_of(ids);
}

/// Whether a reply came, even if it only rejects the check.
bool got_reply(ProbeStatus reached) {
    return reached == ProbeStatus::answers || reached == ProbeStatus::rejected;
}

/// Since when every `ruok` has got a reply. All time if none is known to have failed.
cluster::Epoch since_replying(const cluster::ObservationHistory<bool>& ruok) {
    cluster::Epoch since;
    for (const auto& seen : ruok.observations()) {
        if (!seen.answer && !got_reply(cluster::probe_status_of(seen.answer.error().reason))) {
            return since;
        }
        since = cluster::Epoch(seen.answered.mono);
    }
    return {};
}

/// Whether `ruok` proves that a member runs that is silent to new sessions. Otherwise the path from
/// the agent may be broken. A reply from before the silence proves nothing. The first reply
/// after a silence of `ruok` proves nothing either, because the next new session may be granted.
bool runs_but_grants_nothing(const ZooKeeperMember& member) {
    const auto silent_since = fails_since(member);
    const auto& session = *member.new_session.newest();
    const auto is_within_silence = [&](const auto& ruok) {
        return ruok.asked.mono >= silent_since->mono && ruok.answered.mono <= session.answered.mono;
    };
    return silent_since && std::ranges::any_of(member.ruok.observations(), is_within_silence) &&
           since_replying(member.ruok).contains(session);
}

/// `ours`: whether the member belongs to the watched ensemble.
Ensemble::Member evaluate(const ZooKeeperMember& member, ServerId id, MembershipStatus belonging,
                          bool ours, Monotonic now) {
    const auto* state = member.state.current(now);
    const auto* granted = member.new_session.current(now);
    const auto session = probe_status(member.new_session, now);
    const bool says_so = state && takes_part(*state);
    const bool writes = granted && !granted->read_only;
    const bool serves = ours && (writes || (says_so && session != ProbeStatus::down &&
                                            session != ProbeStatus::no_response));
    const bool answers_ruok =
        got_reply(probe_status(member.ruok, now)) &&
        (session != ProbeStatus::no_response || runs_but_grants_nothing(member));
    const bool answers = granted || answers_ruok || session == ProbeStatus::rejected;
    return {.asked = &member,
            .id = id,
            .belonging = belonging,
            .ours = ours,
            .voter = false,
            .serves = serves,
            .answers_at_all = answers,
            .is_log_stalled = state && member.trends.log.is_stalled()};
}

/// For how long the growth of the leader's log proves a quorum. This is short, because a frozen
/// majority must be known soon.
constexpr milliseconds growth_proves_for{2s};
/// The same if the leader reports slow updates. If each fsync takes 1.2 s, two commits may be 2.4 s
/// apart, and the pings show that up to 1 s later.
constexpr milliseconds slow_growth_proves_for{4s};

/// Since when no member has granted a writable session: since the last of them began to fail. One
/// that restarted before may have failed for longer. nullopt if no member has failed.
std::optional<Instant> sessions_fail_since(const Ensemble& ensemble) {
    std::optional<Instant> since;
    for (const auto& member : ensemble.members) {
        const auto failing = member.ours ? fails_since(*member.asked) : std::nullopt;
        if (failing && (!since || failing->mono > since->mono)) since = failing;
    }
    return since;
}

/// The leader whose log has grown last. A server that runs alone writes, too.
const cluster::ZooKeeperMember* writing_leader(const Ensemble& ensemble, Monotonic now) {
    const cluster::ZooKeeperMember* last = nullptr;
    for (const auto& member : ensemble.members) {
        const auto* state = member.asked->state.current(now);
        const auto* log = member.asked->current_log(now);
        const bool leads =
            state && (state->mode == ServerMode::leader || state->mode == ServerMode::standalone);
        if (!member.ours || !leads || !log || !log->growth) continue;
        if (!last || log->growth->seen.mono > last->log->growth->seen.mono) last = member.asked;
    }
    return last;
}

/// Looks for a quorum that writes too slowly to grant a session in time: the leader's log has grown
/// since all sessions fail, or the next commit of a slow leader is not due yet. Then a member that
/// says that it leads or follows does serve, although it is silent to requests for a session.
void look_for_slow_writes(Ensemble& ensemble, Monotonic now) {
    const auto since = sessions_fail_since(ensemble);
    if (!since) return;
    ensemble.last_sign = *since;
    const auto* leader = writing_leader(ensemble, now);
    if (!leader) return;
    const auto& growth = *leader->log->growth;
    const bool is_slow = leader->trends.slow_intervals > 0;
    const bool has_grown_since = growth.after >= since->mono;
    if (has_grown_since) ensemble.last_sign = growth.seen;
    if (!is_slow && (ensemble.proven || !has_grown_since)) return;
    if (now - growth.seen.mono > (is_slow ? slow_growth_proves_for : growth_proves_for)) return;
    ensemble.proven = true;
    ensemble.proven_at = std::max(ensemble.proven_at, growth.after);
    for (auto& member : ensemble.members) {
        const auto* state = member.asked->state.current(now);
        const bool is_silent =
            probe_status(member.asked->new_session, now) == ProbeStatus::no_response;
        if (!member.ours || !is_silent || !state || !takes_part(*state)) continue;
        member.serves = true;
    }
}

struct LeadersCount {
    int synced_voters = 0;
    Monotonic asked{};
};

/// For a moment two members may say that they lead. Then the higher number of followers counts.
LeadersCount count_of_the_leader(const Ensemble& ensemble, Monotonic now) {
    LeadersCount most;
    for (const auto& member : ensemble.members) {
        const auto synced = member.ours ? synced_voters(*member.asked, now).value_or(0) : 0;
        if (synced > most.synced_voters) most = {synced, member.asked->state.newest()->asked.mono};
    }
    return most;
}

/// A leader notices a killed follower at once, because its connection closes. This is long enough
/// for a busy leader, too.
constexpr milliseconds leader_notices_within{1s};

/// Since when the member's host refuses `mntr`; nullopt if it does not. All members are asked for
/// `mntr` equally often. So the history goes further back than the newest answer of the leader.
std::optional<Monotonic> refuses_since(const ZooKeeperMember& member) {
    std::optional<Monotonic> since;
    for (const auto& seen : member.state.observations()) {
        if (seen.answer || seen.answer.error().reason != Reason::refused) break;
        since = seen.answered.mono;
    }
    return since;
}

/// Whether the leader must have known when it was asked if it has lost this member. It goes on
/// counting a silent one for `gives_up_after`.
bool leader_must_know(const ZooKeeperMember& member, Monotonic leader_asked,
                      milliseconds gives_up_after) {
    const auto refused = refuses_since(member);
    const auto failed = member.state.failing_since();
    return (refused && leader_asked >= *refused + leader_notices_within) ||
           (failed && leader_asked >= *failed + gives_up_after);
}

/// Marks the voters that do not answer the agent, but may be among those that the leader counts. If
/// votes have weights, it matters which voters the leader counts. That is known only if it counts
/// all.
void mark_possible_followers(Ensemble& ensemble, Monotonic leader_asked,
                             milliseconds gives_up_after) {
    const auto voters = static_cast<int>(ensemble.quorum.voters().size());
    if (ensemble.quorum.weighted() && ensemble.synced_voters < voters) return;
    for (auto& member : ensemble.members) {
        member.may_follow = member.voter && !member.serves &&
                            leader_must_know(*member.asked, leader_asked, gives_up_after);
    }
}

/// Evaluates the members that do not answer the agent by the leader's count. If the leader counts
/// all voters that the agent can't reach, they run. If it counts only some, it is not known which.
void evaluate_possible_followers(Ensemble& ensemble, Monotonic now) {
    auto counted = ensemble.synced_voters - ensemble.seen_alive() -
                   static_cast<int>(ensemble.not_configured.size());
    int out_of_reach = 0;
    for (const auto& member : ensemble.members) {
        const auto* state = member.asked->state.current(now);
        const bool denies_it = state && knows_no_quorum(*state);
        if (!member.voter || member.serves || denies_it) continue;
        if (!member.may_follow && refuses_since(*member.asked)) {
            --counted;  // it has refused only since the leader was asked, which still counted it
        } else if (state ? takes_part(*state)
                         : probe_status(member.asked->new_session, now) == ProbeStatus::rejected) {
            --counted;  // it only grants no session
        } else {
            ++out_of_reach;
        }
    }
    if (counted <= 0) return;
    ensemble.counted_out_of_reach = counted;
    for (auto& member : ensemble.members) {
        if (!member.may_follow) continue;
        member.may_be_counted = true;
        member.leader_counts_it = counted >= out_of_reach;
    }
}

/// How long a member must be silent to be down if no leader counts its followers, for example if
/// only `srvr` is whitelisted. A restart or a stalled disk is over in less time.
constexpr milliseconds silence_means_down{1min};

/// Whether a silent member leads: members that answer say that they follow, and none of them says
/// that it leads. So a silent member is alive, and only the path to it is broken.
bool is_led_by_a_silent_member(const Ensemble& ensemble, Monotonic now) {
    const auto anybody_says = [&](ServerMode mode) {
        return std::ranges::any_of(ensemble.members, [&](const Ensemble::Member& member) {
            const auto* state = member.asked->state.current(now);
            return member.ours && state && state->mode == mode;
        });
    };
    return anybody_says(ServerMode::follower) && !anybody_says(ServerMode::leader);
}

/// Counts the voters that grant no session, but still say that they follow after `syncLimit`. A
/// member that had lost its leader would no longer say so, so the leader counts these voters.
std::ptrdiff_t followers_without_sessions(const Ensemble& ensemble, Monotonic now) {
    return std::ranges::count_if(ensemble.members, [&](const Ensemble::Member& member) {
        const auto since = member.asked->new_session.failing_since();
        if (!member.voter || member.serves || !since) return false;
        const cluster::Epoch given_up(*since + ensemble.view->gives_up_after());
        const auto* state = member.asked->state.current(now, given_up);
        return state && takes_part(*state);
    });
}

/// Finds a second witness of each silent member. For a voter, that is the leader,
/// which has lost it, too. If no leader can tell, it is a long silence while there is a quorum.
void mark_lost_members(Ensemble& ensemble, Monotonic now) {
    if (!ensemble.proven) return;
    const bool leader_counts = ensemble.synced_voters > 0;
    const bool leader_has_lost_them =
        ensemble.synced_voters <= ensemble.seen_alive() + followers_without_sessions(ensemble, now);
    const bool one_may_lead = is_led_by_a_silent_member(ensemble, now);
    for (auto& member : ensemble.members) {
        const auto& sessions = member.asked->new_session;
        if (probe_status(sessions, now) != ProbeStatus::no_response ||
            member.asked->answers_only_old_connections(now))
            continue;
        const auto since = sessions.failing_since();
        const bool is_long = since && now - *since >= silence_means_down;
        const bool may_lead = one_may_lead && !member.asked->observes();
        member.is_lost =
            member.voter && leader_counts ? leader_has_lost_them : is_long && !may_lead;
    }
}

}  // namespace

std::optional<int> synced_voters(const ZooKeeperMember& member, Monotonic now) {
    const auto* state = member.state.current(now);
    if (!state || state->mode != ServerMode::leader || !state->synced_followers) return {};
    return 1 + *state->synced_followers - state->synced_non_voting_followers.value_or(0);
}

int Ensemble::seen_alive() const {
    return static_cast<int>(
        std::ranges::count_if(members, [](const auto& m) { return m.voter && m.serves; }));
}

ServerIds Ensemble::alive() const {
    ServerIds ids;
    for (const auto& member : members) {
        if (member.voter && member.serves) ids.insert(member.id);
    }
    auto beyond = synced_voters - static_cast<int>(ids.size());
    for (const auto id : not_configured) {
        if (beyond-- > 0) ids.insert(id);
    }
    auto out_of_reach = counted_out_of_reach;
    for (const auto& member : members) {
        if (member.may_follow && out_of_reach-- > 0) ids.insert(member.id);
    }
    return ids;
}

ServerIds Ensemble::without_stalled(ServerIds voters) const {
    for (const auto& member : members) {
        if (member.voter && member.is_log_stalled) voters.erase(member.id);
    }
    return voters;
}

Ensemble assess(const ZooKeeperView& view, Monotonic now) {
    const auto memberships = compare_memberships(view, now);
    Ensemble ensemble{.view = &view, .quorum = quorum_of(view, memberships.of_the_ensemble, now)};
    if (view.has_oracle) ensemble.quorum.add_oracle();
    const auto& voters = ensemble.quorum.voters();
    const auto ids = ids_of(view, memberships, voters);
    ensemble.members.reserve(view.members.size());
    for (std::size_t i = 0; i < view.members.size(); ++i) {
        const auto belonging = memberships.of[i];
        // If two ensembles have equally many of the members, it is not clear which one is meant, so
        // all count.
        const bool ours =
            has_the_ensembles_data(belonging) ||
            (belonging == MembershipStatus::elsewhere && !memberships.of_the_ensemble);
        auto member = evaluate(view.members[i], ids[i], belonging, ours, now);
        member.voter = ours && voters.contains(ids[i]);
        const auto* session = member.asked->new_session.current(now);
        if (session && !session->read_only && ours) {
            ensemble.proven = true;
            ensemble.proven_at =
                std::max(ensemble.proven_at, member.asked->new_session.newest()->asked.mono);
        }
        ensemble.members.push_back(member);
    }
    for (const auto id : voters) {
        if (std::ranges::find(ids, id) == ids.end()) ensemble.not_configured.push_back(id);
    }
    look_for_slow_writes(ensemble, now);
    const auto counted = count_of_the_leader(ensemble, now);
    ensemble.synced_voters = counted.synced_voters;
    mark_possible_followers(ensemble, counted.asked, view.gives_up_after());
    evaluate_possible_followers(ensemble, now);
    mark_lost_members(ensemble, now);
    return ensemble;
}

std::optional<cluster::Evidence> unwatched_voters(const Ensemble& ensemble) {
    if (ensemble.not_configured.empty()) return {};
    WallTime reported{};
    for (const auto& member : ensemble.view->members) {
        const auto* state = member.state.last_answer();
        if (state) reported = std::max(reported, state->answered.wall);
    }
    return cluster::Evidence{
        "ensemble",
        fmt::format("{} of its {} voters are not in `ensemble`: write every member there, even if "
                    "one name leads to several members",
                    ensemble.not_configured.size(), ensemble.quorum.voters().size()),
        reported};
}

}  // namespace druidwatch::analysis
