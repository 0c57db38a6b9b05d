#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "analysis/masters/latch_place.hpp"
#include "analysis/metadata/store_access.hpp"
#include "analysis/standbys.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/pods.hpp"
#include "invariants/zookeeper/zookeeper.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

// The tiers that elect a leader: ZooKeeper and the masters.

namespace {

using analysis::Readiness;
using cluster::Role;
using invariants::State;

std::string impact_without(Role role) {
    return std::string(
        by_role(role, "New segments would not be loaded, and lost replicas not be replaced.",
                "No task could start, and ingestion would stop."));
}

/// The next entry in the latch may be of a process that has died. Nobody leads until its session
/// ends.
bool is_next_in_latch_ready(const Stop& stop, Role role) {
    const auto* history = analysis::latch_of(stop.after.view, role);
    if (!history) return true;
    const auto& entries = history->current(stop.now)->contenders;
    const auto next = std::ranges::find_if(
        entries, [&](const auto& one) { return !stop.has(stop.after.druid().named_by(one.url)); });
    return next != entries.end() &&
           std::ranges::count(entries, next->url, &cluster::Contender::url) == 1 &&
           std::ranges::any_of(stop.after.druid().masters, [&](const auto& master) {
               return master.is_at(next->url) &&
                      analysis::readiness_of(stop.after, role, master) == Readiness::ready;
           });
}

/// Empty unless several masters lead.
std::string remedy_for_two_leaders(const Stop& stop, Role role) {
    const auto verdict = invariants::role::multiple_leaders(stop.before, role);
    if (verdict.state != State::violated) return {};
    return fmt::format("Restart the false leader{}: see `druidwatch runbook {}/MultipleLeaders`.",
                       verdict.culprits.empty() ? "" : " " + analysis::enumerate(verdict.culprits),
                       name_of(tier_of(role)));
}

void require_working_leader(Stop& stop, const analysis::Facts& facts, Role role) {
    namespace rules = invariants::role;
    const auto& view = facts.view;
    const auto remedy = remedy_for_two_leaders(stop, role);

    stop.require(rules::multiple_leaders(facts, role), "Two leaders may undo each other's work.",
                 remedy);
    if (view.zookeeper || !invariants::holder_of_lock(view, role).empty())
        stop.require(rules::latch_mismatch(view, role, stop.now), impact_without(role), remedy);
    for (const auto& verdict : rules::leader_not_initialized(facts, role))
        stop.require(verdict, impact_without(role), remedy);
}

/// A leader that loses its member goes to the end of the latch. Then the entry of a dead master
/// would be first, and nobody would lead until its session ends.
void require_no_dead_entry(Stop& stop) {
    const auto& view = stop.before.view;
    for (const auto role : cluster::both_roles) {
        const auto* latch = analysis::latch_of(view, role)->current(stop.now);
        if (!latch || !view.druid) continue;
        for (const auto& master : view.druid->masters) {
            const auto entries = std::ranges::count_if(
                latch->contenders, [&](const auto& one) { return master.is_at(one.url); });
            if (master.role(role) && entries > (master.role(role)->leads.current(stop.now) ? 1 : 0))
                stop.wait_for({master.node},
                              fmt::format("The latch still has an entry of {} that would not lead.",
                                          master.node),
                              impact_without(role));
        }
    }
}

/// A leader that loses its member must be elected again. A standby that is just starting may win
/// that election, and nobody leads until it has started.
void require_standbys(Stop& stop) {
    std::vector<std::string> absent;
    for (const auto& master : stop.before.druid().masters) {
        const auto is_absent = [&](Role role) {
            const auto readiness = analysis::readiness_of(stop.before, role, master);
            return readiness != Readiness::leads && readiness != Readiness::ready &&
                   !invariants::role::may_lack_role(stop.before, role, master);
        };
        if (!stop.has(master.node) && std::ranges::any_of(master.role_list(), is_absent))
            absent.push_back(master.node);
    }
    if (absent.empty()) return;
    stop.object(
        {Outcome::not_now,
         fmt::format("A standby master is away or starting: {}.", analysis::enumerate_some(absent)),
         "If the leader loses its connection to ZooKeeper, nobody may lead for a minute.",
         stop.remedy_for(absent), Risk::other_parts});
}

/// Any standby may win the next election. Returns those whose access was not checked.
std::vector<std::string> require_database_of_standbys(Stop& stop, Role role) {
    using enum analysis::DatabaseAccess;
    const auto& view = stop.before.view;
    std::vector<std::string> unchecked;
    for (const auto& master : stop.after.druid().masters) {
        const auto* leads =
            master.role(role) ? master.role(role)->leads.current(stop.now) : nullptr;
        if (!leads || *leads) continue;
        // It may lead in the other role.
        auto access = analysis::access_of_leader(view, master, stop.now).access;
        if (access != works && access != fails)
            access = analysis::access_of_standby(view, master, stop.now).access;
        if (access == not_checked) unchecked.push_back(master.node);
        if (access < in_doubt) continue;
        stop.object(
            {access == fails ? Outcome::not_now : Outcome::unknown,
             fmt::format("{} may become the leader, but has not used the metadata store lately.",
                         master.node),
             "A leader without the metadata store can't write.",
             "Wait a minute. If nothing changes, look for database errors in its log."});
    }
    return unchecked;
}

/// Why a member that serves must not be counted on; empty if it may.
std::string defect_of(const cluster::ZooKeeperMember& member, Monotonic now) {
    if (member.trends.log.is_stalled()) return member.node + " does not write its log.";
    if (member.trends.log.is_in_doubt()) return member.node + " may not write its log.";
    return member.has_other_data(now) ? member.node + " has other data than its leader." : "";
}

void judge_new_leader(Stop& stop, Role role, const std::string& old_leader) {
    const auto& view = stop.before.view;
    if (view.metadata)
        stop.require(invariants::metadata::no_primary(stop.before),
                     "A new leader can't start without the metadata store.");
    // On Kubernetes, Druid keeps its lock even at a normal end.
    stop.note(fmt::format("Another {} takes over from {}. Nobody leads for {}up to {}{}.",
                          display_name(role), old_leader,
                          view.druid->discovery_type() == "k8s" ? "" : "some seconds, or ",
                          human(failover_budget(view)),
                          view.druid->discovery_type() == "k8s" ? "" : " after a kill"));
}

}  // namespace

/// An election must not be disturbed. If a master loses ZooKeeper meanwhile, Druid may get two
/// leaders. If a new Coordinator loses the database, it may never read its rules (Druid 33).
void require_no_election(Stop& stop) {
    const auto& view = stop.before.view;
    for (const auto role : cluster::both_roles) {
        const bool does_any_run =
            view.druid && std::ranges::any_of(view.druid->masters, [&](const auto& one) {
                return one.role(role) && one.role(role)->leads.current(stop.now);
            });
        if (!does_any_run ||
            !stop.require(invariants::role::no_leader(stop.before, role), impact_without(role)))
            continue;
        if (view.druid->is_led(role, stop.now)) require_working_leader(stop, stop.before, role);
    }
}

void judge_zookeeper(Stop& stop) {
    const auto* impact = "Druid would have no leaders, and ingestion would stop.";
    const auto& before = *stop.before.ensemble;
    const auto& after = *stop.after.ensemble;
    auto staying = before.quorum.voters();
    analysis::ServerIds serving;  // the leader's count is left out: it still has those that stop
    std::vector<std::string> absent;
    std::string problem =
        invariants::zookeeper::quorum_lost(before, stop.now).state == State::violated
            ? "ZooKeeper has no quorum, and the other members can't form one."
            : "ZooKeeper would lose its quorum.";
    for (std::size_t i = 0; i < before.members.size(); ++i) {
        const auto& member = before.members[i];
        if (!member.voter) continue;
        if (stop.has(member.asked->node)) {
            staying.erase(member.id);
        } else if (const auto defect = defect_of(*member.asked, stop.now);
                   member.serves && !defect.empty()) {
            absent.push_back(member.asked->node);
            problem += ' ' + defect;
        } else if (after.members[i].serves &&
                   after.members[i].asked->new_session.current(stop.now)) {
            serving.insert(member.id);
        } else {
            absent.push_back(member.asked->node);
        }
    }
    if (!before.quorum.has_quorum(staying))
        return stop.lose_tier("ZooKeeper would lose its quorum.", impact,
                              before.quorum.voters().size() - staying.size(), true);
    if (!before.quorum.has_quorum(serving)) {
        if (const auto others = unwatched_voters(before))
            return stop.object({Outcome::unknown, "ZooKeeper: " + others->said + "."});
        return stop.wait_for(absent, problem, impact);
    }
    stop.note_spares("ZooKeeper member", before.quorum.headroom(serving));
    for (const auto& node : stop.nodes) {
        if (node.kind == Kind::zookeeper && node.leads)
            stop.note(fmt::format(
                "{} leads ZooKeeper. The election of another leader takes about a second.",
                node.name));
    }
    require_no_election(stop);
    require_no_dead_entry(stop);
    if (!stop.before.view.druid) return;
    for (const auto role : cluster::both_roles) require_database_of_standbys(stop, role);
    if (stop.answer.objections.empty() && !stop.request.is_failure) require_standbys(stop);
    stop.note(
        "A leading master that loses its connection to ZooKeeper steps down. The election "
        "takes some seconds.");
}

void judge_role(Stop& stop, Role role) {
    const auto kind = display_name(role);
    const auto& masters = stop.after.druid().masters;
    std::vector<std::string> others;
    std::size_t stopped = 0;
    int ready = 0;
    for (const auto& master : masters) {
        if (!master.role(role)) continue;
        if (stop.has(master.node)) {
            ++stopped;
        } else {
            others.push_back(master.node);
        }
        if (analysis::readiness_of(stop.after, role, master) == Readiness::ready) ++ready;
    }
    if (stopped == 0) return;
    if (others.empty()) {
        if (const auto more = analysis::unwatched_masters(stop.before.view, role, stop.now))
            return stop.object({Outcome::unknown, more->said + "."});
        return stop.lose_tier(fmt::format("No {} would be left.", kind), impact_without(role),
                              stopped, masters.front().configured);
    }
    if (stop.after.druid().is_led(role, stop.now)) {
        require_working_leader(stop, stop.after, role);
        return stop.note_spares(kind, ready);
    }
    const auto unchecked = require_database_of_standbys(stop, role);
    const auto* leader = stop.before.druid().sole_leader(role, stop.now);
    if (!leader || !stop.has(leader->node) || ready == 0 || !is_next_in_latch_ready(stop, role))
        return stop.wait_for(others,
                             fmt::format("No other {} leads, or could take over at once.", kind),
                             impact_without(role));
    judge_new_leader(stop, role, leader->node);
    if (!unchecked.empty())
        stop.note(fmt::format("It was not checked whether {} can reach the metadata store.",
                              analysis::enumerate(unchecked)));
    stop.note_spares(kind, ready - 1);
}

}  // namespace druidwatch::stopping
