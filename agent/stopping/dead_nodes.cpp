#include "stopping/dead_nodes.hpp"

#include <algorithm>

#include "analysis/metadata/databases.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/reported_processes.hpp"
#include "cluster/all_checks.hpp"
#include "cluster/discovery/announced_names.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/zookeeper/zookeeper.hpp"
#include "stopping/places.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

namespace {

using analysis::Facts;
using invariants::State;

bool has_just_refused(const Facts& facts, Tier tier, const std::string& node) {
    const auto result = facts.newest_results().find(node);
    return facts.status_of(tier, node).status == analysis::Status::down &&
           result != facts.newest_results().end() &&
           facts.now - result->second.at <= oldest_answer &&
           result->second.reach == cluster::ProbeStatus::down;
}

/// A member votes on other ports than the one that the agent asks. If a leader counts its
/// followers, the status includes that count.
bool is_dead_member(const Facts& facts, const std::string& node) {
    if (!has_just_refused(facts, Tier::zookeeper, node)) return false;
    const auto& ensemble = *facts.ensemble;
    if (ensemble.proven) return ensemble.synced_voters > 0;
    const bool has_witness =
        std::ranges::any_of(ensemble.members, &analysis::Ensemble::Member::answers_at_all) ||
        (facts.view.druid &&
         invariants::role::no_leader(facts, cluster::Role::coordinator).state == State::violated);
    return has_witness &&
           invariants::zookeeper::quorum_lost(ensemble, facts.now).state == State::violated;
}

bool is_dead_database(const Facts& facts, const std::string& node) {
    if (!has_just_refused(facts, Tier::metadata, node)) return false;
    const auto& store = facts.store();
    const auto answering = std::ranges::count_if(
        store.nodes, [&](const auto& one) { return one.state.current(facts.now) != nullptr; });
    for (const auto& other : store.nodes) {
        const auto* state = other.state.current(facts.now);
        if (state && state->group && state->group->reachable > answering) return false;
    }
    if (const auto* primary = store.primary(facts.now))
        return analysis::streams_only_to_known(store, *primary->state.current(facts.now),
                                               facts.now);
    return !invariants::metadata::is_there_sign_of_primary(facts);
}

/// Whether Druid lists the process, or one of its kind that does not answer the agent. The agent
/// may not know all names of a node that it has never reached.
template <class Process>
bool may_be_announced(const Facts& facts, const cluster::NodesOfKind<Process>& all,
                      const Process& process) {
    const auto* reported = analysis::reported_processes(facts.view, facts.now);
    const auto answers = [&](const std::string& name) {
        return std::ranges::any_of(
            all, [&](const Process& one) { return one.is_called(name) && !facts.is_down(one); });
    };
    return reported && std::ranges::any_of(reported->processes, [&](const auto& one) {
               return is_announced_as(process, one) ||
                      (std::ranges::count(Process::kind.announced_as, one.role) > 0 &&
                       std::ranges::none_of(names_of(one), answers));
           });
}

// Whether the process may do work of which the agent only sees the result.

bool may_work_unseen(const Facts& facts, const cluster::Master& master) {
    return std::ranges::any_of(master.role_list(), [&](cluster::Role role) {
        return !facts.druid().is_led(role, facts.now) &&
               invariants::role::no_leader(facts, role).state != State::violated;
    });
}

bool may_work_unseen(const Facts& facts, const cluster::Broker&) {
    return std::ranges::all_of(
               facts.druid().brokers,
               [&](const auto& one) { return analysis::serves(facts, one) != true; }) &&
           invariants::broker::none_serving(facts).state != State::violated;
}

bool may_work_unseen(const Facts& facts, const cluster::Router& router) {
    return !facts.has_left(router);
}

bool may_work_unseen(const Facts& facts, const cluster::Historical& node) {
    const auto* server = facts.druid().server_of(node);
    return !facts.has_left(node) && (!server || server->second.is_listed);
}

template <class Process>
bool is_dead_process(const Facts& facts, const cluster::NodesOfKind<Process>& all,
                     const std::string& node) {
    const auto process = std::ranges::find(all, node, &Process::node);
    if (process == all.end() || !facts.is_down(*process) || may_work_unseen(facts, *process))
        return false;
    if (has_just_refused(facts, Process::kind.tier, node))
        return facts.has_left(*process) || !may_be_announced(facts, all, *process);
    // It hangs: its host accepts connections, but it has not even kept its announcement.
    return facts.has_left(*process) &&
           std::ranges::all_of(liveness_checks(*process), [](const auto* check) {
               return check->timeline().was_accepted_while_silent();
           });
}

}  // namespace

bool is_proved_dead(const Facts& facts, const Details& details, const Node& node) {
    const auto* pod = pod_of(facts.view, details, node.name);
    if (pod && pod->state != cluster::PodState::failing) return false;
    const bool does_any_answer = std::ranges::any_of(facts.newest_results(), [&](const auto& one) {
        return one.second.reach == cluster::ProbeStatus::answers &&
               facts.now - one.second.at <= oldest_answer;
    });
    if (!does_any_answer) return false;
    if (node.kind == Kind::zookeeper) return is_dead_member(facts, node.name);
    if (node.kind == Kind::metadata) return is_dead_database(facts, node.name);
    bool is_dead = false;
    if (facts.view.druid)
        for_each_process_kind(facts.druid(), [&](const auto& all) {
            is_dead = is_dead || is_dead_process(facts, all, node.name);
        });
    return is_dead;
}

}  // namespace druidwatch::stopping
