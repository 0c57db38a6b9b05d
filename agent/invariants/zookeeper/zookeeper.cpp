#include "invariants/zookeeper/zookeeper.hpp"

#include "analysis/zookeeper/ensemble.hpp"
#include "analysis/zookeeper/new_sessions.hpp"
#include "invariants/zookeeper/zookeeper_evidence.hpp"

// The rows about the ensemble as a whole. Those about one member are in zookeeper_members.cpp.

namespace druidwatch::invariants::zookeeper {
namespace {

using cluster::EvidenceList;
using cluster::ServerMode;

EvidenceList all_sessions(const Ensemble& ensemble) {
    EvidenceList list;
    for (const auto& member : ensemble.members) {
        if (member.ours) add_session(list, *member.asked);
    }
    return list;
}

/// The voters that gave this answer to requests for a new session.
std::vector<std::string> names_of(const Ensemble& ensemble, QuorumEvidence wanted, Monotonic now) {
    std::vector<std::string> names;
    for (const auto& member : ensemble.members) {
        if (member.voter && quorum_evidence_of(*member.asked, now) == wanted) {
            names.push_back(member.asked->node);
        }
    }
    return names;
}

/// Whether a quorum is possible without the voters that are proved to be in none. These are down,
/// or they answer but grant no session. A voter that is only silent may be in a quorum.
bool others_may_have_quorum(const Ensemble& ensemble, Monotonic now) {
    auto others = ensemble.quorum.voters();
    for (const auto& member : ensemble.members) {
        const auto said = quorum_evidence_of(*member.asked, now);
        const bool is_in_none = said == QuorumEvidence::absent ||
                                (said == QuorumEvidence::denies_quorum && member.answers_at_all);
        if (member.voter && is_in_none) others.erase(member.id);
    }
    return ensemble.quorum.has_quorum(others);
}

/// Whether the member says that it leads or follows. If the disks of a majority stall, members go
/// on saying so while writes wait.
bool says_that_it_works(const Ensemble::Member& member, Monotonic now) {
    const auto* state = member.asked->state.current(now);
    return member.ours && state &&
           (state->mode == ServerMode::leader || state->mode == ServerMode::follower);
}

/// With slow disks, commits are seconds apart. So an ensemble whose last updates were slow gets
/// more time.
milliseconds longest_pause_of_writes(const Ensemble& ensemble) {
    const bool is_slow = std::ranges::any_of(ensemble.members, [](const auto& member) {
        return member.ours && member.status == Status::answers &&
               member.asked->trends.slow_intervals > 0;
    });
    return std::clamp<milliseconds>(3 * ensemble.view->tick_time() / 2,
                                    is_slow ? 3 * quorum_lost_hold : quorum_lost_hold,
                                    cluster::longest_delay_by_server);
}

/// Names the threads that have stopped, in sentences that each follow a space.
std::string stalled_threads(const Ensemble& ensemble, Monotonic now) {
    std::string text;
    for (const auto& member : ensemble.members) {
        if (!member.ours || !member.asked->state.current(now)) continue;
        const auto& trends = member.asked->trends;
        if (trends.requests.stalled_for() > 0s)
            text += fmt::format(" The leader {} is stuck: it takes no request from its queue.",
                                member.asked->node);
        if (trends.log.stalled_for() > 0s)
            text += fmt::format(" {} does not write its log.", member.asked->node);
    }
    return text;
}

/// The voters that are down, hang, or have a thread that has stopped. The others only lack a
/// majority.
std::vector<std::string> broken_voters(const Ensemble& ensemble, Monotonic now) {
    std::vector<std::string> names;
    for (const auto& member : ensemble.members) {
        const auto& trends = member.asked->trends;
        const bool is_stuck = member.asked->state.current(now) &&
                              (trends.requests.stalled_for() > 0s || trends.log.stalled_for() > 0s);
        // Without a quorum, a healthy member closes the connection of each new session.
        const bool hangs = member.status == Status::failing && !member.answers_at_all;
        if (member.voter && (member.status == Status::down || hangs || is_stuck))
            names.push_back(member.asked->node);
    }
    return names;
}

/// Whether each member that grants sessions has just restarted, and was not asked for its ensemble
/// since. With a wrong file it runs alone, and grants them without the others.
bool is_granted_only_after_restart(const Ensemble& ensemble, Monotonic now) {
    constexpr milliseconds asked_within = 10s;
    bool does_any_grant = false;
    for (const auto& member : ensemble.members) {
        if (!member.ours || quorum_evidence_of(*member.asked, now) != QuorumEvidence::proves_quorum)
            continue;
        const auto* list = member.asked->membership.newest();
        const auto* tree = member.asked->base_node.newest();
        const auto restart = member.asked->ruok.timeline().since_restart();
        if (!list || restart.contains(now - asked_within) ||
            (restart.contains(*list) && (!tree || restart.contains(*tree))))
            return false;
        does_any_grant = true;
    }
    return does_any_grant;
}

struct Leader {
    const Ensemble::Member* member;
    bool credible;  ///< a quorum follows it
};

/// Whether a quorum follows this leader, by its own count of voters. If it does not count them, or
/// if votes have weights, a new session that it granted is the proof.
bool is_followed_by_a_quorum(const Ensemble& ensemble, const cluster::ZooKeeperMember& leader,
                             Monotonic now) {
    const auto synced = synced_voters(leader, now);
    if (synced && !ensemble.quorum.weighted() && !ensemble.quorum.asks_oracle()) {
        return *synced >= ensemble.quorum.majority();
    }
    const auto* session = leader.new_session.current(now);
    return session && !session->read_only;
}

std::vector<Leader> leaders_of(const Ensemble& ensemble, Monotonic now) {
    std::vector<Leader> leaders;
    for (const auto& member : ensemble.members) {
        const auto* state = member.asked->state.current(now);
        if (!state || state->mode != ServerMode::leader) continue;
        leaders.push_back({&member, is_followed_by_a_quorum(ensemble, *member.asked, now)});
    }
    return leaders;
}

/// Whether a member that does not serve may be one of the followers that the leader counts.
bool may_follow(const Ensemble::Member& member, Monotonic now) {
    const auto* state = member.asked->state.current(now);
    const bool denies_it = state && knows_no_quorum(*state);
    return is_unclear(member.status) || (member.status == Status::answers && !denies_it);
}

/// Whether a member that does not serve may vote all the same, if no leader counts its followers. A
/// leader with leaderServes=no says that it does not serve.
bool may_lead(const Ensemble& ensemble, const Ensemble::Member& member, Monotonic now) {
    return is_unclear(member.status) ||
           (member.status == Status::answers && leaders_of(ensemble, now).empty());
}

/// The voters that do not serve, or do not write their log.
struct AbsentVoters {
    std::vector<std::string> missing;  ///< these do not vote
    std::vector<std::string> unclear;  ///< these may vote
    ServerIds may_vote;                ///< all voters that vote or may vote
    EvidenceList evidence;
};

AbsentVoters absent_voters(const Ensemble& ensemble, Monotonic now) {
    AbsentVoters absent{.may_vote = ensemble.alive()};
    const bool leader_counts = ensemble.synced_voters > 0;
    const bool leader_counts_more =
        ensemble.synced_voters > static_cast<int>(absent.may_vote.size());
    for (const auto& member : ensemble.members) {
        if (!member.voter || (member.serves && !member.is_log_stalled)) continue;
        add_member(absent.evidence, *member.asked);
        if (member.is_log_stalled) {
            absent.missing.push_back(member.asked->node);
            absent.may_vote.erase(member.id);
            continue;
        }
        const bool may_vote = leader_counts ? leader_counts_more && may_follow(member, now)
                                            : may_lead(ensemble, member, now);
        (may_vote ? absent.unclear : absent.missing).push_back(member.asked->node);
        if (may_vote) absent.may_vote.insert(member.id);
    }
    if (!leader_counts) {
        for (const auto id : ensemble.not_configured) absent.may_vote.insert(id);
    }
    return absent;
}

EvidenceList evidence_of(const std::vector<const Ensemble::Member*>& members) {
    EvidenceList list;
    for (const auto* member : members) {
        add_state(list, *member->asked);
        add_session(list, *member->asked);
        add_membership(list, *member->asked);
    }
    return list;
}

}  // namespace

Verdict quorum_lost(const Ensemble& ensemble, Monotonic now) {
    const auto& view = *ensemble.view;
    if (ensemble.proven) {
        if (!is_granted_only_after_restart(ensemble, now)) return holds();
        return unknown(
            "A member that has started again grants sessions, but has not yet named its ensemble.",
            all_sessions(ensemble));
    }
    const bool others_may_work = others_may_have_quorum(ensemble, now);
    const auto untried = names_of(ensemble, QuorumEvidence::none, now);
    if (others_may_work && !untried.empty()) {
        return unknown(fmt::format("No new session was tried lately on {}.", enumerate(untried)));
    }
    const auto open = names_of(ensemble, QuorumEvidence::undecided, now);
    if (others_may_work && !open.empty()) {
        return unknown(
            fmt::format(
                "No session was opened on {}, but this does not yet prove that there is no quorum.",
                enumerate(open)),
            all_sessions(ensemble));
    }
    const auto is_reached_by_peer = [&](const auto& one) {
        return one.voter && one.asked->reached_by(now);
    };
    if (others_may_work && std::ranges::any_of(ensemble.members, is_reached_by_peer)) {
        return unknown("Only another agent reaches the members that may have a quorum.",
                       all_sessions(ensemble));
    }
    ServerIds unwatched;  // one by one: the insertion of a range takes seconds to compile
    for (const auto id : ensemble.not_configured) unwatched.insert(id);
    if (ensemble.quorum.has_quorum(unwatched)) {
        return unknown(fmt::format("{} of the {} voters are not configured here. They may have a "
                                   "quorum.",
                                   unwatched.size(), ensemble.quorum.voters().size()),
                       all_sessions(ensemble));
    }
    const auto answering = std::ranges::count_if(
        ensemble.members, [](const auto& m) { return m.voter && m.answers_at_all; });
    if (answering > 0) {
        const bool may_stall = std::ranges::any_of(
            ensemble.members, [&](const auto& one) { return says_that_it_works(one, now); });
        auto text =
            may_stall
                ? fmt::format(
                      "ZooKeeper has written nothing for {}: no member grants a new "
                      "session, but one still says that it leads or follows.",
                      human(now - ensemble.last_sign.mono))
                : "No member grants a new session: there is no quorum, or its new leader is not "
                  "ready yet.";
        text += stalled_threads(ensemble, now);
        return violated(std::move(text), all_sessions(ensemble))
            .blaming(broken_voters(ensemble, now))
            .after(longest_pause_of_writes(ensemble))
            .from(ensemble.last_sign);
    }
    if (all_sessions(ensemble).empty()) return unknown("No member belongs to the ensemble.");
    const auto is_unchecked = [](const auto& one) { return one.status == Status::not_checked; };
    if (std::ranges::all_of(ensemble.members, is_unchecked))
        return unknown("This agent can check no member.", all_sessions(ensemble));
    return violated(fmt::format(
                        "None of the {} voters answers. Seen from here, ZooKeeper has no quorum.",
                        ensemble.quorum.voters().size()),
                    all_sessions(ensemble))
        .blaming(broken_voters(ensemble, now))
        .after(std::max(no_answer_hold, view.gives_up_after()))
        .from(ensemble.last_sign);
}

Verdict quorum_at_risk(const Ensemble& ensemble, Monotonic now) {
    const auto& view = *ensemble.view;
    if (!ensemble.proven) return unknown("It is not known whether ZooKeeper has a quorum.");
    if (ensemble.quorum.headroom(ensemble.without_stalled(ensemble.alive())) > 0) return holds();
    const auto [missing, unclear, may_vote, evidence] = absent_voters(ensemble, now);
    if (ensemble.quorum.headroom(may_vote) > 0) {
        if (!unclear.empty()) {
            return unknown(
                fmt::format("It is not known whether {} can still vote.", enumerate(unclear)),
                evidence);
        }
        // `target_unknown` tells of voters that are not configured here.
        if (missing.empty()) return holds();
        return unknown(
            fmt::format(
                "{} voters are not configured here, and no leader says whether they follow it.",
                ensemble.not_configured.size()),
            evidence);
    }
    const auto voters = ensemble.quorum.voters().size();
    // The leader may count some of the missing voters, and does not say which.
    const bool is_known_who = !missing.empty() && missing.size() + may_vote.size() <= voters;
    auto text =
        is_known_who
            ? fmt::format("Without {}, ZooKeeper can lose its quorum if one more voter fails.",
                          enumerate(missing))
            : fmt::format("If one more voter fails, ZooKeeper can lose its quorum: {} of {} vote.",
                          may_vote.size(), voters);
    return violated(std::move(text), missing.empty() ? all_sessions(ensemble) : evidence)
        .after(std::max(quorum_at_risk_hold, view.gives_up_after()));
}

Verdict multiple_leaders(const Ensemble& ensemble, Monotonic now) {
    const auto& view = *ensemble.view;
    const auto leaders = leaders_of(ensemble, now);
    for (std::size_t i = 0; i < leaders.size(); ++i) {
        for (std::size_t j = i + 1; j < leaders.size(); ++j) {
            const auto& [a, a_is_credible] = leaders[i];
            const auto& [b, b_is_credible] = leaders[j];
            const auto both = fmt::format("{} and {}", a->asked->node, b->asked->node);
            if (!cluster::same_ensemble(*a->asked, *b->asked, now)) {
                return violated(fmt::format("{} lead two different ensembles: the configured "
                                            "members do not all have the same data.",
                                            both),
                                evidence_of({a, b}));
            }
            if (!a_is_credible || !b_is_credible) continue;
            return violated(fmt::format("{} both lead, and a quorum follows each of them.", both),
                            evidence_of({a, b}))
                .after(view.gives_up_after());
        }
    }
    std::vector<std::string> unreported;
    for (const auto& member : ensemble.members) {
        if (member.asked->state.current(now) || member.status == Status::down) continue;
        if (member.may_follow) continue;
        unreported.push_back(member.asked->node);
    }
    if (unreported.empty()) return holds();
    return unknown(
        fmt::format("It is not known who leads: no answer from {}.", enumerate(unreported)));
}

Verdict ensemble_size_unsafe(const Ensemble& ensemble) {
    const auto voters = ensemble.quorum.voters_with_weight().size();
    const bool tie_is_possible = voters % 2 == 0 && !ensemble.quorum.weighted();
    if (ensemble.quorum.asks_oracle() || (voters >= 3 && !tie_is_possible)) {
        // Until a member answers, the number comes from the file alone.
        const bool has_any_answered = std::ranges::any_of(ensemble.members, [](const auto& member) {
            return member.asked->state.last_answer() || member.asked->new_session.last_answer() ||
                   member.asked->membership.last_answer();
        });
        return has_any_answered ? holds() : unknown("No ZooKeeper member has answered yet.");
    }
    EvidenceList evidence;
    for (const auto& member : ensemble.members) {
        if (member.ours) add_membership(evidence, *member.asked);
    }
    if (voters < 3) {
        return violated(
            fmt::format("ZooKeeper has only {} voter{}: if one fails, there is no quorum.", voters,
                        voters == 1 ? "" : "s"),
            evidence);
    }
    return violated(fmt::format("{} voters tolerate no more failures than {} voters, but there is "
                                "one more that can fail.",
                                voters, voters - 1),
                    evidence);
}

}  // namespace druidwatch::invariants::zookeeper
