#include <utility>

#include <fmt/format.h>

#include "analysis/masters/latch_place.hpp"
#include "analysis/metadata/store_access.hpp"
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
    std::vector<std::string> false_leaders;
    for (const auto* master : claimants) {
        const auto signs = why_it_is_false(view, role, *master, now);
        if (signs.empty()) continue;
        text += fmt::format(" {} is the false leader: {}.", master->node, signs);
        evidence.push_back({master->node, signs, overlap.again.answered.wall});
        false_leaders.push_back(master->node);
    }
    // Without a true leader, the election may still choose one of them.
    if (false_leaders.size() == claimants.size()) false_leaders.clear();
    return violated(text, std::move(evidence)).blaming(std::move(false_leaders));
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

}  // namespace

/// With Curator 5.4 and 5.5, a standby may find its old entry in the latch after a loss of the
/// quorum. It then leads, and does not notice that the entry expires. Another case is harmless: a
/// frozen leader that runs again still says that it leads, for about 0.15 s.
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
    bool is_role_assumed = true;  // for every master
    for (const auto& master : view.druid->masters) {
        if (!master.role(role)) continue;
        const auto readiness = readiness_of(facts, role, master);
        if (readiness == Readiness::ready) return holds();
        const bool may_lack = may_lack_role(facts, role, master);
        is_role_assumed = is_role_assumed && may_lack;
        if (readiness == Readiness::next || readiness == Readiness::unclear || may_lack)
            unclear.push_back(master.node);
        if (may_be_replaced(view, master, master.role(role)->leads, facts.now)) {
            replaced.push_back(master.node);
        }
    }
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    if (!unclear.empty())
        return unknown(fmt::format("It is not known whether {} can take over.", enumerate(unclear)),
                       std::move(evidence))
            .ending_alert(is_role_assumed);
    if (!replaced.empty())
        return unknown(fmt::format("A new master may have replaced {}.", enumerate(replaced)),
                       std::move(evidence));
    if (!view.druid->knows_all_masters)
        return unknown("The agent does not know yet which masters there are.", std::move(evidence));
    if (auto others = unwatched_masters(view, role, facts.now))
        return unknown("Druid has masters that are not watched.", {*std::move(others)});
    if (const auto url = unknown_leader(view, role, facts.now); !url.empty())
        return unknown(fmt::format("The leader may be {}, which is not watched.", url));
    return violated(fmt::format("No other {} is healthy{}.{}", display_name(role),
                                view.zookeeper ? " and in the latch" : "",
                                masters_without_database(view, role, facts.now)),
                    std::move(evidence));
}

}  // namespace druidwatch::invariants::role
