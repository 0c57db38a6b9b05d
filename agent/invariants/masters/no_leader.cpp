#include <fmt/format.h>

#include "analysis/masters/leader_routes.hpp"
#include "analysis/metadata/store_access.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/standbys.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "invariants/outage.hpp"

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

/// How long nobody may lead: as long as a failover takes, or less if no master can take over.
milliseconds longest_without_leader(const Facts& facts, Role role) {
    const auto budget = failover_budget(facts.view);
    bool any_answers = false;
    for (const auto& master : facts.druid().masters) {
        if (!master.role(role)) continue;
        // Masters that the agent does not watch may be about to join the latch again.
        if (may_lack_role(facts, role, master)) return budget;
        if (!master.role(role)->leads.current(facts.now)) continue;
        any_answers = true;
        if (readiness_of(facts, role, master) != Readiness::unfit) return budget;
    }
    return std::min(budget, any_answers ? without_candidates : without_masters);
}

/// A Router that reaches a leader which this agent can't reach. Its request must be newer than the
/// last change that the agent has seen, or it may have reached a leader that is gone.
std::optional<cluster::Evidence> leader_behind_router(const ClusterView& view, Role role,
                                                      Monotonic now) {
    std::optional<Monotonic> since;
    for (const auto& master : view.druid->masters) {
        if (master.role(role)) since = std::max(since, master.role(role)->leads.failing_since());
    }
    if (!since && view.druid->has(role)) return {};
    if (const auto& ended = view.druid->history_of(role).ended)
        since = std::max(since, std::optional(ended->mono));
    return reached_leader_since(view, role, cluster::Epoch(since), now);
}

/// When a request for the leader through any Router last had an answer, or was seen to hang.
Monotonic last_result_of_routers(const ClusterView& view, Role role) {
    Monotonic last{};
    const auto add = [&](const auto& history) {
        if (history.newest()) last = std::max(last, history.newest()->answered.mono);
    };
    for (const auto& router : view.druid->routers) {
        add(router.routed_leader[static_cast<std::size_t>(role)]);
        if (role == Role::coordinator) add(router.cluster);
    }
    return last;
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
    return text + failed_starts(view, role, now) + masters_without_database(view, role, now);
}

/// The status of a master that may lead without saying so; nullopt if it can't be the leader.
std::optional<NodeStatus> as_candidate(const Facts& facts, Role role, const Master& master) {
    const auto* answers = master.role(role);
    if (!answers || answers->leads.current(facts.now)) return {};
    auto status = facts.status_of(master);
    const auto check = probe_status(answers->leads, facts.now);
    status.failure = answers->leads.failure(facts.now);
    if (status.failure) status.failed_at = answers->leads.newest()->answered.wall;
    // It answers only about its other role.
    if (status.status == Status::answers) {
        status.status = check >= ProbeStatus::not_allowed ? Status::not_checked : Status::failing;
        status.since = answers->leads.failing_since().value_or(facts.now);
    }
    if (may_lack_role(facts, role, master)) status.status = Status::not_checked;
    if (check == ProbeStatus::unknown || status.status == Status::down) return status;
    const auto place = place_in_latch(facts.view, role, master, facts.now);
    const bool has_no_entry =
        place == LatchPlace::absent || (place == LatchPlace::unreported &&
                                        !proof_of_no_master(facts.view, role, facts.now).empty());
    return has_no_entry ? std::nullopt : std::optional(status);
}

/// Whether a master that answers may soon name the leader for the first time. After a start, a
/// master is asked for the leader (`/leader`) a moment after `isLeader`, unless another of its
/// blocking requests hangs. If the latch can be seen, that is not needed.
bool may_soon_name_leader(const ClusterView& view, Role role, Monotonic now) {
    bool any_answers = false;
    for (const auto& master : view.druid->masters) {
        if (!master.role(role)) continue;
        const auto hangs = [&](const auto& answers) {
            return answers && (probe_status(answers->leader, now) == ProbeStatus::no_response ||
                               probe_status(answers->request, now) == ProbeStatus::no_response);
        };
        if (master.role(role)->leader.newest() || std::ranges::any_of(master.roles, hangs))
            return false;
        any_answers = any_answers || master.role(role)->leads.current(now);
    }
    return !view.zookeeper && any_answers;
}

/// Adds a leader that the agent may not know. A new agent may never find it: on Kubernetes, DNS
/// does not list a pod that hangs.
void add_unknown_masters(Service& service, const ClusterView& view, Role role, Monotonic now) {
    const auto name = display_name(role);
    auto& says = service.says;
    if (!view.druid->has(role)) {
        const auto& proof = service.evidence = proof_of_no_master(view, role, now);
        service.may_have_unknown_nodes = proof.empty();
        service.hold = failover_budget(view);
        if (!proof.empty())
            says.down =
                fmt::format("No {} runs. {}: {}.", name, proof.front().who, proof.front().said);
        says.unclear = view.druid->masters.empty()
                           ? why_none_is_watched(view, Tier::coordinator, "master", now)
                           : why_none_is_watched(view, tier_of(role), name, now);
    } else if (const auto url = unknown_leader(view, role, now); !url.empty()) {
        service.may_have_unknown_nodes = true;
        // No watched master has ever had the role, so no answer will end an alert.
        service.ends_alert_if_unclear = view.druid->history_of(role).claims.empty();
        says.unclear = fmt::format("The leader may be {}, which is not watched.", url);
        says.users_fail = fmt::format(
            "The leading {} may be {}, but no Router reaches it, and this agent does not watch it.",
            name, url);
    } else if (may_soon_name_leader(view, role, now)) {
        service.may_have_unknown_nodes = true;
        says.unclear = "The masters were not asked yet who leads.";
    }
}

/// Whether no master answers, and those of this role have no other role and accept no connection.
bool may_be_behind_firewall(const Facts& facts, Role role) {
    return facts.druid().has(role) &&
           std::ranges::all_of(facts.druid().masters, [&](const Master& master) {
               const auto status = facts.status_of(master).status;
               if (!master.role(role)) return status >= Status::failing;
               return master.role_list().size() == 1 && is_unclear(status) &&
                      !master.role(role)->leads.timeline().was_accepted_while_silent() &&
                      probe_status(master.role(role)->leads, facts.now) == ProbeStatus::no_response;
           });
}

Service leader(const Facts& facts, Role role) {
    const auto& view = facts.view;
    const auto now = facts.now;
    if (view.druid->is_led(role, now)) return {holds()};
    const auto name = display_name(role);
    if (auto witness = leader_behind_router(view, role, now)) {
        return {holds_by_witness(
            fmt::format("This agent can't ask the leading {}, but a Router reaches it.", name),
            {*std::move(witness)})};
    }
    Service service{
        .users_fail = none_reaches_leader(view, role, now),
        .evidence = evidence_of_all(view, role),
        .hold = longest_without_leader(facts, role),
        .hold_without_proof = failover_budget(view),
        // The others elect a new leader only after the session of a silent one has ended.
        .patience_if_failing = usual_patience};
    // If no master answers, NoneServing must fire first, because it is the cause.
    if (view.druid->has(role) && std::ranges::none_of(view.druid->masters, [&](const Master& one) {
            return facts.status_of(one).status == Status::answers;
        }))
        service.hold_without_proof = std::max(service.hold_without_proof, hang_hold);
    add_latch(service.evidence, view, role);
    std::vector<std::string> unclear;
    for (const auto& master : view.druid->masters) {
        const auto status = as_candidate(facts, role, master);
        if (status) service.candidates.push_back(*status);
        if (status && status->status != Status::down) unclear.push_back(master.node);
    }
    service.says = {
        .down = why_nobody_leads(view, role, service.evidence, now),
        .failing = fmt::format("No {} says that it leads.", name),
        .users_fail = fmt::format("Neither a Router nor this agent reaches a leading {}.", name),
        .silent = fmt::format("No leading {} has answered", name),
        .unclear =
            fmt::format("It is not known who leads: no answer from {}.", enumerate(unclear))};
    add_unknown_masters(service, view, role, now);
    // Only a Router can tell a firewall from an outage here. Until it can be asked again, the page
    // about all masters stands for this role, too.
    service.is_explained_elsewhere = service.users_fail.empty() &&
                                     may_be_behind_firewall(facts, role) &&
                                     is_witness_blocked(view, role, now);
    return service;
}

}  // namespace

bool may_lack_role(const Facts& facts, Role role, const Master& master) {
    const auto has_answers = [&](Role which) {
        return !facts.druid().history_of(which).claims.empty();
    };
    return role == Role::overlord && master.role(Role::coordinator) && !has_answers(role) &&
           (has_answers(Role::coordinator) || !facts.is_down(master));
}

std::string unknown_leader(const ClusterView& view, Role role, Monotonic now) {
    // A lock goes on naming a pod that is gone, until another master takes it.
    if (view.kubernetes && view.kubernetes->is_current() && !view.kubernetes->locks.empty())
        return {};
    std::vector<std::string> named;
    for (const auto& master : view.druid->masters) {
        const auto* answers = master.role(role);
        // The last answer counts whatever its age. One late answer does not prove that a known
        // master leads now.
        if (answers && answers->leads.current(now) && answers->leader.last_answer())
            named.push_back(answers->leader.last_answer()->answer->url);
    }
    // Until a master answers, the agent takes the Coordinators of the file for the Overlords, too.
    const auto* latch = view.zookeeper ? latch_of(view, role)->current(now) : nullptr;
    if (latch && !latch->contenders.empty() && role == Role::overlord &&
        view.druid->history_of(role).claims.empty())
        named.push_back(latch->contenders.front().url);
    const auto unknown = std::ranges::find_if(named, [&](const std::string& url) {
        return !url.empty() && std::ranges::none_of(view.druid->masters, [&](const Master& one) {
            return one.role(role) && one.is_at(url);
        });
    });
    return unknown == named.end() ? "" : *unknown;
}

Verdict no_leader(const Facts& facts, Role role) {
    constexpr milliseconds asked_again_within = 5s;
    auto service = leader(facts, role);
    const bool rests_on_routers = service.best_status() == Status::not_checked;
    auto verdict = outage(std::move(service), facts.now);
    // After a timeout, the gate may send no further request through a Router for a minute.
    if (verdict.state == State::violated && rests_on_routers)
        verdict.last_proof = last_result_of_routers(facts.view, role);
    // After an older claim, the leader may have gone on out of the agent's sight.
    const auto& claim = facts.druid().history_of(role).last_proof;
    if (verdict.state == State::violated && claim &&
        facts.now - claim->answered.mono <= asked_again_within)
        verdict.since = claim->answered;
    return verdict;
}

}  // namespace druidwatch::invariants::role
