#include <utility>

#include <fmt/format.h>

#include "analysis/latch_place.hpp"
#include "analysis/leader_routes.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/standbys.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "invariants/node_down.hpp"
#include "invariants/pods.hpp"

namespace druidwatch::invariants::role {
namespace {

using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::Master;
using cluster::ProbeStatus;

/// How long nobody may lead if masters answer but are not in the latch. When a leader loses its
/// connection to ZooKeeper, it leaves the latch and waits on purpose for 1 to 5 s before it joins
/// again (CuratorDruidLeaderSelector.java).
constexpr milliseconds without_candidates = 15s;

/// On Kubernetes and with Consul, `/leader` of each master reads the lock. Returns its holder, if
/// all answers since the last election name another one than `master`; else an empty text.
std::string other_holder_of_lock(const ClusterView& view, Role role, const Master& master,
                                 Monotonic now) {
    if (const auto url = holder_of_lock(view, role);
        !url.empty() && view.druid->named_by(url) != url)
        return master.is_at(url) ? "" : view.druid->named_by(url);
    const auto type = view.druid->discovery_type();
    if (type != "k8s" && type != "consul") return {};
    std::string holder;
    for (const auto& one : view.druid->masters) {
        const auto* named =
            one.role(role) ? one.role(role)->leader.current(now, view.druid->term(role)) : nullptr;
        if (!named) continue;
        if (master.is_at(named->url)) return {};
        if (view.druid->named_by(named->url) != named->url) holder = named->url;
    }
    return holder;
}

/// What shows that this master is a false leader: "it has no entry in the latch; its own /leader
/// names http://m1:8081". Empty if nothing shows it. The latch decides. While it can't be read,
/// `/leader` alone counts, if it was asked after the master began to lead.
std::string why_it_is_false(const ClusterView& view, Role role, const Master& master,
                            Monotonic now) {
    const auto place = place_in_latch(view, role, master, now);
    if (const auto holder = other_holder_of_lock(view, role, master, now); !holder.empty())
        return "the lock names " + holder;
    if (place != LatchPlace::absent && place != LatchPlace::unread &&
        place != LatchPlace::elsewhere)
        return {};
    std::vector<std::string> signs;
    if (place == LatchPlace::absent) signs.emplace_back("it has no entry in the latch");
    const auto& answers = *master.role(role);
    const auto* names = answers.leader.current(
        now, place == LatchPlace::absent ? cluster::Epoch() : answers.term());
    // Without a latch, the agent may not know the name that the master has for itself.
    const bool is_comparable =
        names && (place != LatchPlace::elsewhere || view.druid->named_by(names->url) != names->url);
    if (is_comparable && !names->url.empty() && !master.is_at(names->url)) {
        signs.push_back(fmt::format("its own /leader names {}", names->url));
    }
    return fmt::format("{}", fmt::join(signs, "; "));
}

/// The leader that a master named last, if the agent does not know that leader; else empty. The
/// last answer counts whatever its age. One late answer does not prove that a known master leads
/// now.
std::string unknown_leader(const ClusterView& view, Role role, Monotonic now) {
    // A lock goes on naming a pod that is gone, until another master takes it.
    if (view.kubernetes && view.kubernetes->is_current() && !view.kubernetes->locks.empty())
        return {};
    for (const auto& master : view.druid->masters) {
        const auto* answers = master.role(role);
        const auto* reported =
            answers && answers->leads.current(now) ? answers->leader.last_answer() : nullptr;
        if (!reported || reported->answer->url.empty()) continue;
        const bool is_known = std::ranges::any_of(view.druid->masters, [&](const Master& one) {
            return one.role(role) && one.is_at(reported->answer->url);
        });
        if (!is_known) return reported->answer->url;
    }
    return {};
}

struct Timeout {
    cluster::Evidence evidence;
    Monotonic at;
};

/// The last request that timed out while the master tried to read the election. It may be about
/// either role, because the agent sends no other one meanwhile.
std::optional<Timeout> election_timeout(const Master& master, Monotonic now) {
    std::optional<Timeout> newest;
    for (const auto role : master.role_list()) {
        const auto& answers = *master.role(role);
        const auto look_at = [&](const auto& check) {
            const auto* seen = check.evidence(now, answers.leads.timeline().since_silence());
            if (seen && probe_status(check, now) == ProbeStatus::no_response &&
                (!newest || seen->answered.mono > newest->at))
                newest = {said(master.node, *seen, {}), seen->answered.mono};
        };
        look_at(answers.leader);
        if (!master.claims(role, now)) look_at(answers.request);
    }
    return newest;
}

/// Whether a master that answers may soon name the leader for the first time. After a start, a
/// master is asked for the leader (`/leader`) a moment after `isLeader`. If the latch can be seen,
/// that is not needed.
bool may_soon_name_leader(const ClusterView& view, Role role, Monotonic now) {
    bool any_answers = false;
    for (const auto& master : view.druid->masters) {
        const auto* answers = master.role(role);
        if (!answers) continue;
        if (answers->leader.newest() || election_timeout(master, now)) return false;
        any_answers = any_answers || answers->leads.current(now);
    }
    return !view.zookeeper && any_answers;
}

/// Whether the others go on without this silent master: it has been silent for longer than a
/// failover takes, and since then nobody has named it as the leader. If the latch can't be seen,
/// only this proves that a master that vanished with its host does not lead.
bool is_given_up(const ClusterView& view, Role role, const Master& master, Monotonic now) {
    const auto silent_since = master.role(role)->leads.failing_since();
    const auto place = place_in_latch(view, role, master, now);
    if (!silent_since || place == LatchPlace::first || place == LatchPlace::waits) return false;
    const cluster::Epoch after_failover(*silent_since + failover_budget(view));
    bool is_any_reported = false;
    for (const auto& other : view.druid->masters) {
        const auto* answers = other.role(role);
        const auto* named =
            answers && &other != &master ? answers->leader.current(now, after_failover) : nullptr;
        if (!named || !answers->leads.current(now)) continue;
        if (master.is_at(named->url)) return false;
        is_any_reported = true;
    }
    return is_any_reported;
}

/// Whether this master may lead although it gives the agent no answer.
bool may_lead_unseen(const Facts& facts, Role role, const Master& master) {
    const auto now = facts.now;
    if (!master.role(role)->leads.evidence(now)) return true;
    if (master.role(role)->leads.current(now) || facts.is_down(master)) {
        return false;
    }
    const auto place = place_in_latch(facts.view, role, master, now);
    if (place == LatchPlace::unreported && !proof_of_no_master(facts.view, role, now).empty())
        return false;
    return place != LatchPlace::absent && !is_given_up(facts.view, role, master, now);
}

/// How long nobody may lead: as long as a failover takes, or less if no master can take over.
milliseconds longest_without_leader(const Facts& facts, Role role) {
    const auto budget = failover_budget(facts.view);
    bool any_answers = false;
    for (const auto& master : facts.druid().masters) {
        if (!master.role(role) || !master.role(role)->leads.current(facts.now)) continue;
        any_answers = true;
        if (readiness_of(facts, role, master) != Readiness::unfit) return budget;
    }
    return std::min(budget, any_answers ? without_candidates : without_masters);
}

/// Whether the agent does not know which process leads at this address. A Service of Kubernetes may
/// lead to another process now than when the agent asked for druid.host.
bool may_lead_elsewhere(const Master& master, Role role) {
    const auto* reported = master.properties.last_answer();
    return !master.was_listed() && reported && !master.role(role)->term().contains(*reported);
}

/// Whether two claimants may be two addresses of one process.
bool may_be_one(const std::vector<const Master*>& claimants, Role role) {
    const bool is_any_listed = std::ranges::any_of(claimants, &Master::was_listed);
    const auto unsure = std::ranges::count_if(claimants, [&](const Master* master) {
        return master->may_be_another || (is_any_listed && may_lead_elsewhere(*master, role));
    });
    return unsure > 0 && unsure < std::ssize(claimants);
}

/// A master that names this one as the leader, and was asked after this one fell silent; empty if
/// there is none. If the latch can't be seen, this shows who leads.
std::string who_names(const ClusterView& view, Role role, const Master& leader, Monotonic now) {
    const auto& leads = leader.role(role)->leads;
    if (!leads.failing_since()) return {};
    for (const auto& master : view.druid->masters) {
        const auto* answers = master.role(role);
        const auto* named = answers && &master != &leader
                                ? answers->leader.current(now, leads.since_failing())
                                : nullptr;
        if (named && answers->leads.current(now) && leader.is_at(named->url)) return master.node;
    }
    return {};
}

/// Whether a Router reaches the leader of this role. A Router is asked one blocking request at a
/// time. While the agent waits for its answer about one role, it can't ask about the other role. So
/// if any of these checks failed since the leader fell silent, the older answer does not count.
bool reaches_leader(const cluster::Router& router, Role role, cluster::Epoch leader_fails,
                    Monotonic now) {
    const auto* reaches = router.routed_leader[static_cast<std::size_t>(role)].current(now);
    if (!reaches || !*reaches) return false;
    return std::ranges::none_of(router.routed_leader, [&](const auto& routed) {
        const auto* newest = routed.newest();
        return newest && !newest->answer && leader_fails.contains(newest->answered.mono);
    });
}

Verdict two_lead(const ClusterView& view, Role role, const cluster::OverlappingClaims& overlap,
                 const std::vector<const Master*>& claimants, Monotonic now) {
    EvidenceList evidence;
    for (const auto& claim : {overlap.first, overlap.other, overlap.again}) {
        evidence.push_back({claim.node, "isLeader: yes", claim.answered.wall});
    }
    add_latch(evidence, view, role);
    // Sorted, because the text must not change with each answer.
    const auto& [one, other] = std::minmax(overlap.first.node, overlap.other.node);
    auto text = fmt::format("{} and {} both say that they lead.", one, other);
    for (const auto* master : claimants) {
        const auto signs = why_it_is_false(view, role, *master, now);
        if (signs.empty()) continue;
        text += fmt::format(" {} is the false leader: {}.", master->node, signs);
        evidence.push_back({master->node, signs, overlap.again.answered.wall});
    }
    return violated(text, std::move(evidence));
}

/// Evaluates whether this master leads without answering.
Verdict leader_health(const Facts& facts, Role role, const Master& master) {
    const auto& view = facts.view;
    const auto& leads = master.role(role)->leads;
    const auto reached = cluster::probe_status(leads, facts.now);
    if (reached == ProbeStatus::answers || reached == ProbeStatus::down) return holds();
    if (const auto status = facts.status_of(master); status.peer) return reached_by_peer(status);
    const auto place = place_in_latch(view, role, master, facts.now);
    const auto unseen = unknown_if_unseen(place);
    if (!unseen && place != LatchPlace::first) return holds();
    const auto named_by = unseen ? who_names(view, role, master, facts.now) : std::string{};
    if (unseen && named_by.empty()) return *unseen;
    if (reached != ProbeStatus::no_response && reached != ProbeStatus::rejected)
        return unknown(
            fmt::format("{} was not asked, or this agent is not allowed to ask it.", master.node));
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    for (const auto& router : view.druid->routers) {
        if (reaches_leader(router, role, leads.since_failing(), facts.now))
            return unknown(fmt::format("This agent can't reach {}, but Router {} can.", master.node,
                                       router.node),
                           std::move(evidence));
    }
    auto text =
        named_by.empty()
            ? fmt::format("{} {} holds the latch and its ZooKeeper session, but does not answer.",
                          display_name(role), master.node)
            : fmt::format("{} says that {} is the leading {}, but this node does not answer.",
                          named_by, master.node, display_name(role));
    return violated(std::move(text), std::move(evidence)).after(failover_budget(view));
}

/// When the master that is first in this latch was last silent; nullopt if that was before the
/// latch was read.
std::optional<Instant> first_was_silent_until(const ClusterView& view, Role role,
                                              const cluster::Observation<cluster::Latch>& seen) {
    if (seen.answer->contenders.empty()) return {};
    for (const auto& master : view.druid->masters) {
        if (!master.role(role) || !master.is_at(seen.answer->contenders.front().url)) continue;
        const auto in_sight = master.role(role)->leads.timeline().since_silence();
        if (!in_sight.contains(seen.answered.mono)) return in_sight.proved_since(seen.answered);
    }
    return {};
}

/// Until when a silent master was first in the latch. Perhaps only the agent could not reach it,
/// and it led until then.
std::optional<Instant> led_unseen_until(const ClusterView& view, Role role) {
    const auto* latch = latch_of(view, role);
    if (!latch) return {};
    std::optional<Instant> next_read;
    for (const auto& seen : latch->observations()) {
        if (!seen.answer) continue;
        const auto until = std::exchange(next_read, seen.answered);
        const auto silent = first_was_silent_until(view, role, seen);
        if (silent) return until && until->mono < silent->mono ? until : silent;
    }
    const bool only_failures_are_left = !next_read && latch->last_answer();
    return only_failures_are_left ? first_was_silent_until(view, role, *latch->last_answer())
                                  : std::nullopt;
}

/// A Router that reaches a leader which this agent can't reach. Its request must be newer than the
/// last change that the agent has seen, or it may have reached a leader that is gone.
std::optional<cluster::Evidence> leader_behind_router(const ClusterView& view, Role role,
                                                      Monotonic now) {
    std::optional<Monotonic> since;
    for (const auto& master : view.druid->masters) {
        if (!master.role(role)) continue;
        const auto failing = master.role(role)->leads.failing_since();
        if (!failing && master.node == view.druid->history_of(role).leader) return {};
        since = std::max(since, failing);
    }
    if (!since && view.druid->has(role)) return {};
    return reached_leader_since(view, role, cluster::Epoch(since), now);
}

/// The verdict of NoLeader by the Routers, if neither the masters nor the latch show who leads.
/// Returns `otherwise` if the Routers prove nothing.
Verdict by_routers(const ClusterView& view, Role role, Verdict otherwise, Monotonic now) {
    const auto witnesses = none_reaches_leader(view, role, now);
    const bool is_any_seen = std::ranges::any_of(view.druid->masters, [&](const Master& master) {
        return master.role(role) && (view.zookeeper || master.reached_by(now));
    });
    if (witnesses.empty() || is_any_seen) return otherwise;
    append(otherwise.evidence, witnesses);
    return violated(fmt::format("Neither a Router nor this agent reaches a leading {}.",
                                display_name(role)),
                    std::move(otherwise.evidence))
        .after(failover_budget(view));
}

/// The verdict of NoLeader if the masters that may lead are silent, and all others wait for the
/// election. Without the latch, nothing else shows that ZooKeeper went with the leader's host.
std::optional<Verdict> by_waiting_standbys(const ClusterView& view, Role role, Monotonic now) {
    if (view.zookeeper) return {};
    auto evidence = evidence_of_all(view, role);
    std::optional<Monotonic> proved_at;
    for (const auto& master : view.druid->masters) {
        if (!master.role(role)) continue;
        const auto status = probe_status(master.role(role)->leads, now);
        if ((status == ProbeStatus::no_response || status == ProbeStatus::down) &&
            !master.reached_by(now))
            continue;
        const auto timeout = election_timeout(master, now);
        if (status != ProbeStatus::answers || !timeout) return {};
        evidence.push_back(timeout->evidence);
        proved_at = std::min(proved_at.value_or(now), timeout->at);
    }
    if (!proved_at) return {};
    return violated(
               fmt::format(
                   "No leading {} answers, and the others can't reach {}, where they elect it.",
                   display_name(role), place_of_election(view)),
               std::move(evidence))
        .after(failover_budget(view))
        .proved_at(*proved_at);
}

/// The verdict of NoLeader if the agent knows no master of the role.
Verdict without_known_master(const ClusterView& view, Role role, Monotonic now) {
    auto proof = proof_of_no_master(view, role, now);
    if (proof.empty()) {
        const auto why = view.druid->masters.empty()
                             ? why_none_is_watched(view, Tier::coordinator, "master", now)
                             : why_none_is_watched(view, tier_of(role), display_name(role), now);
        return by_routers(view, role, unknown(why), now);
    }
    auto text = fmt::format("No {} runs. {}: {}.", display_name(role), proof.front().who,
                            proof.front().said);
    return violated(std::move(text), std::move(proof)).after(failover_budget(view));
}

/// The verdict of NoLeader if the masters name a leader that the agent does not know. A new agent
/// may never find it: on Kubernetes, DNS does not list a pod that hangs.
Verdict with_unknown_leader(const ClusterView& view, Role role, const std::string& url,
                            EvidenceList evidence, Monotonic now) {
    const auto witnesses = none_reaches_leader(view, role, now);
    if (witnesses.empty())
        return unknown(fmt::format("The leader may be {}, which is not watched.", url),
                       std::move(evidence));
    append(evidence, witnesses);
    return violated(fmt::format("The leading {} may be {}, but no Router reaches it, and this "
                                "agent does not watch it.",
                                display_name(role), url),
                    std::move(evidence))
        .after(failover_budget(view));
}

/// Says since when nobody leads, and why if the answers show it. Adds these answers to `evidence`.
std::string why_nobody_leads(const ClusterView& view, Role role, EvidenceList& evidence,
                             Monotonic now) {
    const auto& last = view.druid->history_of(role).leader;
    bool last_runs = false;
    bool can_any_read = false;
    EvidenceList failures;
    for (const auto& master : view.druid->masters) {
        if (!master.role(role) || !master.role(role)->leads.current(now)) continue;
        last_runs = last_runs || master.node == last;
        if (fails_to_read_election(view, role, master, now)) {
            failures.push_back(said(master.node, *master.role(role)->leader.newest(), {}));
        } else {
            can_any_read = true;
        }
    }
    auto text = last.empty() ? fmt::format("No {} leads.", display_name(role))
                             : fmt::format("No {} has led since {} stopped{}.", display_name(role),
                                           last, last_runs ? " leading" : "");
    if (!failures.empty() && !can_any_read) {
        append(evidence, failures);
        return fmt::format("{} The masters can't reach {}, where they elect it.", text,
                           place_of_election(view));
    }
    return text + failed_starts(view, role, now);
}

}  // namespace

Verdict no_leader(const Facts& facts, Role role) {
    const auto& view = facts.view;
    const auto now = facts.now;
    if (view.druid->is_led(role, now)) return holds();
    if (auto witness = leader_behind_router(view, role, now)) {
        return holds_by_witness(
            fmt::format("This agent can't ask the leading {}, but a Router reaches it.",
                        display_name(role)),
            {*std::move(witness)});
    }
    if (!view.druid->has(role)) return without_known_master(view, role, now);
    std::vector<std::string> unclear;
    for (const auto& master : view.druid->masters) {
        if (master.role(role) && may_lead_unseen(facts, role, master)) {
            unclear.push_back(master.node);
        }
    }
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    if (!unclear.empty()) {
        auto text =
            fmt::format("It is not known who leads: no answer from {}.", enumerate(unclear));
        return by_routers(view, role,
                          by_waiting_standbys(view, role, now)
                              .value_or(unknown(std::move(text), std::move(evidence))),
                          now);
    }
    if (const auto url = unknown_leader(view, role, now); !url.empty())
        return with_unknown_leader(view, role, url, std::move(evidence), now);
    if (may_soon_name_leader(view, role, now)) {
        return unknown("The masters were not asked yet who leads.", std::move(evidence));
    }
    const auto& past = view.druid->history_of(role);
    auto since = past.last_proof ? std::optional(past.last_proof->answered)
                                 : std::optional(facts.view.started);
    const auto unseen = led_unseen_until(view, role);
    if (since && unseen && unseen->mono > since->mono) since = unseen;
    auto text = why_nobody_leads(view, role, evidence, now);
    auto verdict =
        violated(std::move(text), std::move(evidence)).after(longest_without_leader(facts, role));
    return since ? std::move(verdict).from(*since) : verdict;
}

Verdict multiple_leaders(const Facts& facts, Role role) {
    const auto& view = facts.view;
    const auto claimants = view.druid->claimants(role, facts.now);
    const auto claims_still = [&](const cluster::Claim& claim) {
        return std::ranges::any_of(claimants,
                                   [&](const auto* master) { return master->node == claim.node; });
    };
    const auto overlap =
        claimants.size() > 1 ? proven_overlap(view.druid->history_of(role).claims) : std::nullopt;
    if (may_be_one(claimants, role)) {
        return unknown("Two addresses say that they lead, but they may be one process.",
                       evidence_of_all(view, role));
    }
    if (overlap && claims_still(overlap->first) && claims_still(overlap->other)) {
        return two_lead(view, role, *overlap, claimants, facts.now);
    }
    if (claimants.size() > 1) {
        return unknown(
            "Two nodes said that they lead. The next answers will show whether both still do.",
            evidence_of_all(view, role));
    }
    std::vector<std::string> unclear;
    for (const auto& master : view.druid->masters) {
        const auto* answers = master.role(role);
        if (answers && !answers->leads.current(facts.now) && !facts.is_down(master)) {
            unclear.push_back(master.node);
        }
    }
    if (unclear.empty()) return holds();
    return unknown(fmt::format("It is not known who leads: no answer from {}.", enumerate(unclear)),
                   evidence_of_all(view, role));
}

Verdicts leader_unhealthy(const Facts& facts, Role role) {
    return evaluate_each_master(facts.view, role, [&](const cluster::Master& master) {
        return leader_health(facts, role, master);
    });
}

Verdict no_standby(const Facts& facts, Role role) {
    const auto& view = facts.view;
    std::vector<std::string> unclear;
    std::vector<std::string> replaced;
    for (const auto& master : view.druid->masters) {
        if (!master.role(role)) continue;
        const auto readiness = readiness_of(facts, role, master);
        if (readiness == Readiness::ready) return holds();
        if (readiness == Readiness::next || readiness == Readiness::unclear) {
            unclear.push_back(master.node);
        }
        if (may_be_replaced(view, master, master.role(role)->leads, facts.now)) {
            replaced.push_back(master.node);
        }
    }
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    if (!unclear.empty())
        return unknown(fmt::format("It is not known whether {} can take over.", enumerate(unclear)),
                       std::move(evidence));
    if (!replaced.empty())
        return unknown(fmt::format("A new master may have replaced {}.", enumerate(replaced)),
                       std::move(evidence));
    const auto several = std::ranges::find_if(
        view.druid->masters, [&](const auto& one) { return one.is_several_processes(facts.now); });
    if (several != view.druid->masters.end())
        return unknown(fmt::format("Several processes answer at {}.", several->node),
                       std::move(evidence));
    if (!view.druid->knows_all_masters)
        return unknown("The agent does not know yet which masters there are.", std::move(evidence));
    if (auto others = unwatched_masters(view, role, facts.now))
        return unknown("Druid has masters that are not watched.", {*std::move(others)});
    return violated(fmt::format("No other {} is healthy{}.", display_name(role),
                                view.zookeeper ? " and in the latch" : ""),
                    std::move(evidence));
}

}  // namespace druidwatch::invariants::role
