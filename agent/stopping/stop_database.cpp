#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "analysis/standbys.hpp"
#include "invariants/metadata/metadata.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

// The metadata store: whether it commits after the stop, and whether a standby would be promoted.

namespace {

using cluster::DatabaseNode;
using cluster::DatabaseState;

constexpr auto no_writes = "Tasks could not start or publish segments.";

/// The standbys that do not stop.
struct Standbys {
    std::vector<const DatabaseNode*> fit;  ///< could be promoted, if they get enough votes
    std::vector<std::string> unfit;
    std::vector<std::string> away;  ///< those of `unfit` that do not stream
    int next_synchronous = 0;       ///< those of `unfit` that Patroni would make synchronous
    int next_fit = 0;               ///< those of `next_synchronous` that could then be promoted
};

/// Lag and timeline are compared with the primary, so they are taken from the view before the stop.
Standbys standbys_after(const Stop& stop, const DatabaseNode& primary) {
    const auto& before = stop.before.store();
    Standbys standbys;
    for (std::size_t i = 0; i < before.nodes.size(); ++i) {
        const auto& node = before.nodes[i];
        if (stop.has(node.node) || &node == &primary ||
            &before.first_address_of(node, stop.now) != &node)
            continue;
        const auto* state = stop.after.store().nodes[i].state.current(stop.now);
        const bool stays_connected =
            state && (node.source == primary.node || !stop.has(node.source));
        if (stays_connected &&
            analysis::readiness_of(stop.before, node) == analysis::Readiness::ready) {
            standbys.fit.push_back(&node);
            continue;
        }
        standbys.unfit.push_back(node.node);
        if (!state || !is_streaming(*state)) standbys.away.push_back(node.node);
        if (!stays_connected || !analysis::may_become_synchronous(stop.before, node)) continue;
        ++standbys.next_synchronous;
        if (!node.manager.patroni.current(stop.now)->is_excluded) ++standbys.next_fit;
    }
    return standbys;
}

int stopped_databases(const Stop& stop) {
    return static_cast<int>(std::ranges::count(stop.nodes, Kind::metadata, &Node::kind));
}

/// Objects because too few nodes are left. Waiting helps only if some of them are `awaited`.
void lack_nodes(Stop& stop, const std::vector<std::string>& awaited, const std::string& problem) {
    if (!awaited.empty()) return stop.wait_for(awaited, problem, no_writes);
    stop.lose_tier(problem, no_writes, static_cast<std::size_t>(stopped_databases(stop)), true);
}

/// How many standbys acknowledge commits right after the stop.
int acknowledging_after(const Stop& stop, const DatabaseState& primary) {
    // MySQL does not say which replicas acknowledge.
    if (primary.product != cluster::Product::postgresql)
        return *primary.synchronous->acknowledging - stopped_databases(stop);
    int left = 0;
    for (const auto& node : stop.after.store().nodes) {
        const auto* state = node.state.current(stop.now);
        if (!state || !is_streaming(*state) ||
            &stop.after.store().first_address_of(node, stop.now) != &node)
            continue;
        const auto* client = find_client(primary, *state);
        if (client && client->sync_state != "async") ++left;
    }
    return left;
}

void object_to_waiting_commits(Stop& stop, const Standbys& standbys) {
    const auto* problem = "Commits would wait for a synchronous standby.";
    if (!standbys.away.empty()) return stop.wait_for(standbys.away, problem, no_writes);
    stop.object({Outcome::no, problem, no_writes, "Make another standby synchronous first.",
                 Risk::commit_wait, true});
}

/// Before its PostgreSQL stops, Patroni has the synchronous role taken from it
/// (while_not_sync_standby in patroni/ha.py). Returns how many standbys can be promoted because
/// they get this role.
int judge_commits(Stop& stop, const DatabaseState& primary, const Standbys& standbys) {
    const auto& commits = primary.synchronous;
    if (!commits || !commits->configured || commits->degraded) return 0;
    if (!commits->acknowledging) {
        stop.object({Outcome::unknown, "It is not known for which standbys commits wait."});
        return 0;
    }
    const auto left = acknowledging_after(stop, primary);
    if (left >= commits->needed) return 0;
    const auto* patroni = analysis::chooser_of_synchronous(stop.after);
    if (patroni && left + standbys.next_synchronous > 0) {
        stop.note(
            fmt::format("Patroni chooses the synchronous standbys anew. If it is not stopped "
                        "normally, commits wait for up to {}.",
                        human(patroni->ttl + patroni->loop_wait)));
    } else if (patroni && !patroni->is_strict && standbys.away.empty()) {
        stop.note("Patroni lets the primary commit without a synchronous standby.");
    } else {
        object_to_waiting_commits(stop, standbys);
    }
    return std::min(commits->needed - left, standbys.next_fit);
}

/// A group commits only while most of its members are there. Returns how many more may fail.
int spare_members(const Stop& stop, const cluster::Group& group) {
    const auto answering = [&](const cluster::ClusterView& view) {
        return std::ranges::count_if(view.metadata->nodes, [&](const auto& node) {
            return node.state.current(stop.now) != nullptr;
        });
    };
    const auto leaving = std::max(answering(stop.before.view) - answering(stop.after.view),
                                  std::ranges::count(stop.nodes, Kind::metadata, &Node::kind));
    return group.reachable - static_cast<int>(leaving) - (group.size / 2 + 1);
}

void require_promotion(Stop& stop, const DatabaseNode& primary, const Standbys& standbys) {
    const auto problem = primary.node + " is the primary, and no standby could take over.";
    if (standbys.fit.empty()) {
        // Patroni does not give the synchronous role to another standby while the first one is
        // well.
        const bool is_hopeless =
            stopped_databases(stop) > 1 && std::ssize(standbys.unfit) == standbys.next_synchronous;
        return lack_nodes(stop, is_hopeless ? standbys.away : standbys.unfit, problem);
    }
    const auto votes =
        analysis::votes_for(stop.after, *standbys.fit.front(), *primary.state.current(stop.now));
    if (!votes || votes->sure >= votes->needed) return;
    if (votes->possible >= votes->needed)
        return stop.object({.outcome = Outcome::unknown,
                            .problem = "A standby is promoted only with the vote of a node that "
                                       "does not answer the agent, such as repmgr's witness.",
                            .remedy = "Switch over first."});
    lack_nodes(stop, standbys.unfit,
               fmt::format("{} The failover manager needs {} votes, and would get {}.", problem,
                           votes->needed, votes->possible));
}

void judge_failover(Stop& stop, const DatabaseNode& primary, const Standbys& standbys) {
    if (stop.before.store().has_standby_at_provider())
        return stop.object(
            {Outcome::unknown, "Only the provider knows whether its standby could take over.",
             no_writes, "Check the standby in the provider's console.", Risk::single_node, true});
    require_promotion(stop, primary, standbys);
    if (standbys.fit.empty()) return;
    const auto* patroni = standbys.fit.front()->manager.patroni_config.current(stop.now);
    if (patroni && patroni->is_synchronous && patroni->is_strict &&
        std::ssize(standbys.fit) + standbys.next_synchronous < 2)
        object_to_waiting_commits(stop, standbys);
    require_no_election(stop);
    const bool causes_election = std::ranges::any_of(stop.nodes, [](const Node& node) {
        return node.kind == Kind::zookeeper || (node.leads && node.kind != Kind::metadata);
    });
    if (causes_election && !stop.request.is_failure)
        stop.object({Outcome::no,
                     "Druid would elect a leader while the metadata store fails over.",
                     "The new leader might not work until its next restart.",
                     "Switch over first.",
                     {},
                     true});
    stop.object({Outcome::no, primary.node + " is the primary of the metadata store.",
                 "Druid could not write until a standby is promoted, and the last commits "
                 "might be lost.",
                 "Switch over to a standby first.", Risk::failover, true});
}

}  // namespace

void judge_metadata(Stop& stop) {
    if (!stop.require(invariants::metadata::no_primary(stop.before), no_writes)) return;
    const auto* primary = stop.before.store().primary(stop.now);
    if (!primary)
        return stop.object({Outcome::unknown, "It is not known which node is the primary."});
    const auto& leading = *primary->state.current(stop.now);
    const auto standbys = standbys_after(stop, *primary);
    auto spares = static_cast<int>(standbys.fit.size()) - (stop.has(primary->node) ? 1 : 0);
    if (leading.group) {
        const auto in_group = spare_members(stop, *leading.group);
        if (in_group < 0)
            return lack_nodes(stop, standbys.unfit,
                              "The group of the metadata store would lose its quorum.");
        spares = std::min(spares, in_group);
    }
    if (stop.after.store().primary(stop.now) && spares >= 0) {
        spares += judge_commits(stop, leading, standbys);
    } else if (stop.has(primary->node)) {
        judge_failover(stop, *primary, standbys);
    } else {
        stop.wait_for({primary->node}, "The primary is not ready.", no_writes);
    }
    if (spares >= 0)
        stop.note_spares("database node",
                         std::min(spares, analysis::spare_voters(stop.after).value_or(spares)));
}

void require_commits(Stop& stop) {
    const auto* primary = stop.before.store().primary(stop.now);
    if (!primary) return;
    const auto& leading = *primary->state.current(stop.now);
    const auto& commits = leading.synchronous;
    if (!commits || !commits->configured || commits->degraded || !commits->acknowledging) return;
    const auto away = standbys_after(stop, *primary).away;
    if (away.empty() || acknowledging_after(stop, leading) >= commits->needed) return;
    stop.object({Outcome::not_now, "A standby for which commits wait is leaving, or is away.",
                 no_writes, stop.remedy_for(away), Risk::other_parts});
}

}  // namespace druidwatch::stopping
