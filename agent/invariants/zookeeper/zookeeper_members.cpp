#include "analysis/zookeeper/ensemble.hpp"
#include "analysis/zookeeper/new_sessions.hpp"
#include "cluster/all_checks.hpp"
#include "cluster/windows/record_outcome.hpp"
#include "invariants/node_down.hpp"
#include "invariants/zookeeper/zookeeper.hpp"
#include "invariants/zookeeper/zookeeper_evidence.hpp"

// The rows about one member. Those about the ensemble as a whole are in zookeeper.cpp.

namespace druidwatch::invariants::zookeeper {
namespace {

using cluster::EvidenceList;
using cluster::MembershipStatus;
using cluster::ProbeStatus;
using cluster::ServerMode;
using cluster::ZooKeeperMember;
using Member = Ensemble::Member;

constexpr std::string_view quorum_unproved = "It is not known whether ZooKeeper has a quorum.";

EvidenceList evidence_of(const Member& member) {
    EvidenceList list;
    add_member(list, *member.asked);
    return list;
}

/// Does for the members what `evaluate_each` does for other nodes.
template <class Evaluate>
Verdicts evaluate_members(const Ensemble& ensemble, Evaluate evaluate) {
    Verdicts all;
    all.reserve(ensemble.members.size());
    for (const auto& member : ensemble.members) {
        all.push_back(evaluate(member).of(member.asked->node));
    }
    return all;
}

std::vector<std::string> others_with_its_id(const Ensemble& ensemble, const Member& member) {
    std::vector<std::string> names;
    for (const auto& other : ensemble.members) {
        if (&other != &member && other.id == member.id) names.push_back(other.asked->node);
    }
    return names;
}

const Member* the_leader(const Ensemble& ensemble, Monotonic now) {
    const auto leads = [now](const Member& member) {
        const auto* state = member.asked->state.current(now);
        return member.ours && state && state->mode == ServerMode::leader;
    };
    const auto found = std::ranges::find_if(ensemble.members, leads);
    return found == ensemble.members.end() ? nullptr : &*found;
}

/// Whether the member answers more than `ruok`. If it does not, its list of servers may be old: the
/// others may have been reconfigured since then.
bool reports_itself(const ZooKeeperMember& member, Monotonic now) {
    return member.state.current(now) || member.new_session.current(now);
}

/// Since when the member says that it does not serve: when the first of these answers in a row was
/// asked for.
Monotonic stopped_serving(const ZooKeeperMember& member) {
    Monotonic since{};
    for (const auto& seen : member.state.observations()) {
        if (seen.answer && !knows_no_quorum(*seen.answer)) break;
        since = seen.asked.mono;
    }
    return since;
}

/// Whether the session that the agent holds has answered a ping since new sessions fail. A member
/// whose connections are exhausted goes on serving those that it has.
bool serves_its_old_sessions(const ZooKeeperMember& member, Monotonic now) {
    const auto* log = member.current_log(now);
    const auto failing = fails_since(member);
    return log && failing && log->reported.mono > failing->mono;
}

/// Whether a member that is down does not just start again. A member that crashes again and again
/// runs for a moment each time and does not serve. `holds` in between would set the hold of
/// MemberNotServing back to zero each time.
bool fails_for_longer_than_a_restart(const ZooKeeperMember& member, Monotonic now) {
    constexpr milliseconds longest_restart{10s};
    const auto since = member.ruok.failing_since();
    return since && now - *since >= longest_restart;
}

/// What the member says of itself, or said before it began to close every connection. That counts
/// only if it still serves old sessions. Otherwise it may be restarting behind a proxy. nullptr if
/// nothing counts.
const cluster::ServerState* state_that_counts(const ZooKeeperMember& member, Monotonic now) {
    if (const auto* state = member.state.current(now)) return state;
    const auto* last = member.state.last_answer();
    const bool closes = probe_status(member.new_session, now) == ProbeStatus::rejected;
    return last && (!closes || serves_its_old_sessions(member, now)) ? &*last->answer : nullptr;
}

/// Whether this is a leader with leaderServes=no. Its AdminServer says that it leads, but it
/// rejects every session. It also answers `ruok`, so its connections are not exhausted.
bool serves_nobody_by_its_setting(const ZooKeeperMember& member, Monotonic now) {
    const auto* state = member.state.current(now);
    return state && state->told_by == "AdminServer" && state->mode == ServerMode::leader &&
           probe_status(member.ruok, now) == ProbeStatus::answers &&
           probe_status(member.new_session, now) == ProbeStatus::rejected;
}

/// Since when new sessions fail although the member runs. The time in which `ruok` failed, too,
/// does not count: a member that was frozen or down answers words again before it grants sessions.
std::optional<Instant> fails_while_running_since(const ZooKeeperMember& member) {
    const auto since = fails_since(member);
    if (!since) return {};
    const auto& timeline = member.ruok.timeline();
    const auto running =
        timeline.since_silence() & timeline.since_restart() & member.ping.timeline().since_freeze();
    return running.proved_since(*since);
}

/// Since when another member grants sessions in time; nullopt if each one has failed or was silent
/// lately. Then a member may be silent because the whole ensemble writes slowly, or because the
/// quorum has just come back and this member has not caught up yet.
std::optional<cluster::Epoch> since_others_grant(const Ensemble& ensemble, const Member& member,
                                                 Monotonic now) {
    const auto is_granted = [](const auto& seen) { return seen.answer && !seen.answer->read_only; };
    for (const auto& other : ensemble.members) {
        const auto in_sight = other.asked->new_session.timeline().since_silence();
        const auto sessions = other.asked->new_session.observations();
        if (&other != &member && other.ours &&
            in_sight.contains(now - ensemble.view->gives_up_after()) && !sessions.empty() &&
            std::ranges::all_of(sessions, is_granted))
            return in_sight;
    }
    return {};
}

/// Does what `evaluate_members` does for a rule that needs each member's list of servers. A member
/// that can never tell its list, or may not, gets no verdict.
template <class Evaluate>
Verdicts evaluate_memberships(const Ensemble& ensemble, Evaluate evaluate) {
    Verdicts all;
    all.reserve(ensemble.members.size());
    for (const auto& member : ensemble.members) {
        const auto& asked = *member.asked;
        const auto* conf = asked.membership.newest();
        const bool refuses_conf =
            conf && !conf->answer && conf->answer.error().reason == Reason::not_allowed;
        if (member.belonging != MembershipStatus::unreported ||
            !(refuses_conf || has_no_list_of_servers(asked)))
            all.push_back(evaluate(member).of(asked.node));
    }
    return all;
}

/// The leader may count only some of the voters that do not answer the agent. Then the others are
/// down. Nobody says which ones, so this verdict is about the ensemble.
std::optional<Verdict> some_are_down(const Ensemble& ensemble, Monotonic now) {
    std::vector<std::string> out_of_reach;
    EvidenceList evidence;
    for (const auto& member : ensemble.members) {
        const auto reached = probe_status(member.asked->new_session, now);
        const bool may_be_down =
            member.voter && is_unclear(member.status) && member.status != Status::reached_by_peer;
        const bool answers = reached != ProbeStatus::down && reached != ProbeStatus::no_response;
        if (!may_be_down || answers) continue;
        out_of_reach.push_back(member.asked->node);
        add_session(evidence, *member.asked);
    }
    const auto counted = ensemble.synced_voters - ensemble.seen_alive();
    const auto down = static_cast<int>(out_of_reach.size()) - counted;
    if (!ensemble.proven || counted <= 0 || down <= 0) return {};
    if (const auto* leader = the_leader(ensemble, now)) add_state(evidence, *leader->asked);
    return violated(fmt::format("{} of {} {} down: they do not answer this agent, and their leader "
                                "counts only {} of them.",
                                down == 1 ? "One" : std::to_string(down), enumerate(out_of_reach),
                                down == 1 ? "is" : "are", counted),
                    std::move(evidence))
        .of(cluster::whole_ensemble);
}

}  // namespace

Verdicts member_down(const Facts& facts) {
    if (!facts.ensemble) return {};
    const auto& ensemble = *facts.ensemble;
    const auto now = facts.now;
    auto verdicts = evaluate_members(ensemble, [&](const Member& member) {
        const auto& node = member.asked->node;
        // `member_removed` tells of it. Nothing is missing without this server.
        if (member.belonging == MembershipStatus::removed) return holds();
        if (member.status == Status::answers) return holds();
        if (member.status == Status::down)
            return violated(fmt::format("ZooKeeper member {} is down.", node), evidence_of(member));
        if (member.status == Status::reached_by_peer)
            return reached_by_peer(facts.status_of(*member.asked));
        const auto reached = probe_status(member.asked->new_session, now);
        const auto refuses = reached == ProbeStatus::down ? "refuses" : "does not answer";
        if (reached == ProbeStatus::rejected) {
            return unknown(
                fmt::format("{} accepts connections, but gives no usable answer. It may be "
                            "down behind a proxy, or its connections are exhausted.",
                            node),
                evidence_of(member));
        }
        if (member.leader_counts_it) {
            return unknown(fmt::format("{} {} this agent, but its leader counts it. A firewall, or "
                                       "another client port?",
                                       node, refuses),
                           evidence_of(member));
        }
        if (member.may_follow && ensemble.counted_out_of_reach > 0) {
            return unknown(fmt::format("{} {} this agent. The leader counts some of the members "
                                       "that this agent can't reach, but does not say which.",
                                       node, refuses),
                           evidence_of(member));
        }
        return unknown(
            fmt::format("{} does not answer, but no other node says that it is down.", node),
            evidence_of(member));
    });
    if (auto some = some_are_down(ensemble, now)) verdicts.push_back(*std::move(some));
    return verdicts;
}

Verdicts member_not_serving(const Ensemble& ensemble, Monotonic now) {
    const auto hold = std::max(member_not_serving_hold, ensemble.view->gives_up_after());
    return evaluate_members(ensemble, [&](const Member& member) {
        const auto& node = member.asked->node;
        const auto* state = member.asked->state.current(now);
        if (!ensemble.proven) return unknown(std::string(quorum_unproved));
        if (!member.ours) return holds();  // `member_foreign` or `member_removed` tells of it
        const auto* session = member.asked->new_session.current(now);
        if (session && !session->read_only) return holds();
        if (member.status == Status::down) {
            if (fails_for_longer_than_a_restart(*member.asked, now)) return holds();
            return unknown(fmt::format("{} is down, perhaps only to start again.", node),
                           evidence_of(member));
        }
        if (!state || probe_status(member.asked->ruok, now) != ProbeStatus::answers) {
            return unknown(fmt::format("{} does not say whether it serves.", node),
                           evidence_of(member));
        }
        if (!knows_no_quorum(*state)) return holds();
        // The last proof of a quorum may be older than the loss of the quorum, which may be why the
        // member does not serve.
        if (ensemble.proven_at < stopped_serving(*member.asked)) {
            return unknown(
                "It is not known whether ZooKeeper has had a quorum since this member stopped "
                "serving.");
        }
        if (ensemble.synced_voters == 0 && !the_leader(ensemble, now)) {
            // A healthy leader with leaderServes=no gives these answers, too, and for ever.
            return unknown(
                fmt::format("{} does not serve. It may be the leader with leaderServes=no. Its "
                            "AdminServer can tell this: set `admin` in the configuration.",
                            node),
                evidence_of(member));
        }
        return violated(fmt::format(
                            "ZooKeeper member {} runs but does not serve. The other members serve.",
                            node),
                        evidence_of(member))
            .after(hold);
    });
}

bool has_no_list_of_servers(const ZooKeeperMember& member) {
    const auto* last = member.state.last_answer();
    return last && takes_part(*last->answer) && last->answer->version.starts_with("3.4.");
}

Verdicts member_foreign(const Ensemble& ensemble, Monotonic now) {
    return evaluate_memberships(ensemble, [&](const Member& member) {
        const auto& node = member.asked->node;
        if (member.belonging == MembershipStatus::member) return holds();
        EvidenceList evidence;
        add_state(evidence, *member.asked);
        for (const auto& other : ensemble.members) add_membership(evidence, *other.asked);
        switch (member.belonging) {
            case MembershipStatus::unreported:
                // With only `srvr`, no other proof will come that it does not run alone any more.
                return unknown(fmt::format("{} does not tell its ensemble.", node), evidence)
                    .ending_alert(member.asked->state.current(now) && member.serves);
            case MembershipStatus::removed:  // `member_removed` tells of it
                return holds();
            case MembershipStatus::standalone:
                return violated(fmt::format("{} runs alone, with data of its own: it has lost its "
                                            "myid or its server list.",
                                            node),
                                evidence);
            case MembershipStatus::duplicate:
                return violated(
                    fmt::format("{} has the same id as {}: {}. If these are addresses of one "
                                "server, remove one from `ensemble`.",
                                node, enumerate(others_with_its_id(ensemble, member)), member.id),
                    evidence);
            case MembershipStatus::member:
            case MembershipStatus::elsewhere:
                break;
        }
        if (!reports_itself(*member.asked, now)) {
            return unknown(
                fmt::format("{} does not answer, and its last list of servers may be old.", node),
                evidence);
        }
        return violated(
            fmt::format("{} belongs to another ensemble than the other configured members.", node),
            evidence);
    });
}

Verdicts member_removed(const Ensemble& ensemble) {
    return evaluate_memberships(ensemble, [&](const Member& member) {
        const auto& node = member.asked->node;
        if (member.belonging == MembershipStatus::unreported) {
            return unknown(fmt::format("{} does not tell its ensemble.", node));
        }
        if (member.belonging != MembershipStatus::removed) return holds();
        EvidenceList evidence;
        for (const auto& other : ensemble.members) add_membership(evidence, *other.asked);
        return violated(
            fmt::format("{} is not in the ensemble's list of servers{}", node,
                        member.status == Status::answers
                            ? ", but it runs. Its clients may see old data."
                            : ". If it was removed or replaced, remove it from `ensemble`, too."),
            evidence);
    });
}

Verdicts learners_out_of_sync(const Ensemble& ensemble, Monotonic now) {
    const auto& view = *ensemble.view;
    const auto* leader = the_leader(ensemble, now);
    const auto hold = std::max(learners_out_of_sync_hold, 3 * view.sync_time());
    return evaluate_members(ensemble, [&](const Member& member) {
        const auto& node = member.asked->node;
        if (!ensemble.proven) return unknown(std::string(quorum_unproved));
        if (member.status == Status::down || !member.ours) return holds();
        const auto* state = member.asked->state.current(now);
        if (&member == leader || (state && state->mode == ServerMode::standalone)) return holds();
        const auto* log = member.asked->current_log(now);
        if (!log || !leader || !leader->asked->current_log(now)) {
            return unknown(fmt::format("It is not known how far {} is behind its leader.", node),
                           evidence_of(member));
        }
        // Without a value, nothing was written since the leader is known, so the member is not
        // behind.
        const auto behind = log->behind.value_or(0ms);
        if (behind <= view.behind_beyond()) return holds();
        auto evidence = evidence_of(member);
        evidence.push_back({node, fmt::format("ping: zxid {:#x}", log->zxid), log->reported.wall});
        const auto& leaders_log = *leader->asked->current_log(now);
        evidence.push_back({leader->asked->node, fmt::format("ping: zxid {:#x}", leaders_log.zxid),
                            leaders_log.reported.wall});
        return violated(
                   fmt::format("{} is behind its leader: it does not have what was written {} ago.",
                               node, human(behind)),
                   evidence)
            .after(hold);
    });
}

Verdicts requests_backlogged(const Ensemble& ensemble, Monotonic now) {
    const auto& view = *ensemble.view;
    return evaluate_members(ensemble, [&](const Member& member) {
        const auto& node = member.asked->node;
        const auto* state = member.asked->state.current(now);
        if (member.status == Status::down) return holds();
        if (!state || state->mode == ServerMode::not_serving || !state->outstanding_requests) {
            return unknown(fmt::format("{} does not tell how many requests wait.", node),
                           evidence_of(member));
        }
        if (!view.backlogged(*member.asked, now)) return holds();
        const auto waiting = *state->outstanding_requests;
        // Requests can be slow although none waits at the moment of the check.
        auto said = waiting == 0
                        ? fmt::format("{} is slow", node)
                        : fmt::format("{} {} in {}", waiting,
                                      waiting == 1 ? "request waits" : "requests wait", node);
        if (const auto latency = member.asked->trends.mean_latency)
            said += fmt::format("{} an update took {:.0f} ms on average",
                                waiting == 0 ? ":" : ", and", *latency);
        const auto at = member.asked->state.newest()->answered.wall;
        return violated(said + ".", {{node, fmt::format("{}: {}", state->told_by, said), at}});
    });
}

Verdicts session_unusable(const Ensemble& ensemble, Monotonic now) {
    return evaluate_members(ensemble, [&](const Member& member) {
        const auto& node = member.asked->node;
        const auto reached = probe_status(member.asked->new_session, now);
        if (!ensemble.proven) return unknown(std::string(quorum_unproved));
        if (reached == ProbeStatus::unknown) {
            return unknown(fmt::format("No new session was tried lately on {}.", node));
        }
        // A follower that has lost its leader answers all words, too, until it gives up.
        const auto since = fails_while_running_since(*member.asked);
        // Count only until the last try, because the agent may have had no CPU time after it.
        const auto& last_try = *member.asked->new_session.newest();
        // Short pauses may hit each request for a session, and no `ruok`.
        const bool is_mute =
            reached == ProbeStatus::no_response && member.answers_at_all && since &&
            !has_just_paused(*member.asked, last_try.answered.mono) &&
            last_try.answered.mono - since->mono >= ensemble.view->gives_up_after();
        const bool rejects =
            reached == ProbeStatus::rejected || reached == ProbeStatus::not_allowed || is_mute;
        if (!rejects || !failed_for_two_rounds(*member.asked, now) ||
            serves_nobody_by_its_setting(*member.asked, now)) {
            return holds();
        }
        const auto* state = state_that_counts(*member.asked, now);
        if (!state) {
            return unknown(
                fmt::format("{} rejects new sessions and does not say whether it serves.", node),
                evidence_of(member));
        }
        if (knows_no_quorum(*state)) return holds();
        const auto others_grant = since_others_grant(ensemble, member, now);
        const bool is_slow =
            member.asked->trends.slow_intervals > 0 && is_only_slow(*member.asked, last_try);
        if (is_mute && (!others_grant || is_slow)) {
            return unknown(fmt::format("{} grants no session in time. Perhaps the whole ensemble "
                                       "writes slowly.",
                                       node),
                           evidence_of(member));
        }
        if (is_mute) {
            return violated(fmt::format("ZooKeeper member {} says that it serves, but does not "
                                        "answer requests for a new session.",
                                        node),
                            evidence_of(member))
                .from(others_grant->proved_since(*since));
        }
        return violated(
            fmt::format("ZooKeeper member {} serves but rejects new sessions: {}", node,
                        reached == ProbeStatus::not_allowed
                            ? member.asked->new_session.newest()->answer.error().answer + "."
                            : "its connections may be exhausted (maxClientCnxns)."),
            evidence_of(member));
    });
}

}  // namespace druidwatch::invariants::zookeeper
