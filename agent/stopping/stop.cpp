#include "stopping/stop.hpp"

#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "analysis/queries/query_faults.hpp"
#include "analysis/reported_processes.hpp"
#include "base/text.hpp"
#include "cluster/all_checks.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/zookeeper/zookeeper.hpp"
#include "stopping/dead_nodes.hpp"
#include "stopping/places.hpp"

namespace druidwatch::stopping {

namespace {

using cluster::ProbeStatus;
using invariants::State;
using Names = Situation::Names;

/// Whether the agent knows how the node is now: it has just answered or refused.
bool has_fresh_result(const analysis::Facts& facts, const std::string& node) {
    const auto result = facts.newest_results().find(node);
    return result != facts.newest_results().end() &&
           facts.now - result->second.at <= oldest_answer &&
           result->second.reach != ProbeStatus::no_response;
}

bool is_down_or_failing(const analysis::Facts& facts, const std::string& name) {
    return std::ranges::any_of(
        std::array{Tier::zookeeper, Tier::metadata, Tier::master, Tier::broker, Tier::router,
                   Tier::balancer, Tier::historical},
        [&](Tier tier) { return facts.status_of(tier, name).status >= analysis::Status::failing; });
}

bool is_in_unready_pod(const cluster::ClusterView& view, const Details& details,
                       const std::string& node) {
    const auto* pod = pod_of(view, details, node);
    return pod && pod->state != cluster::PodState::ready;
}

/// The nodes that stop, and those that must not count although they may still answer.
Names gone_after(const analysis::Facts& before, const Details& details, const Nodes& stopping) {
    const auto& view = before.view;
    Names gone;
    cluster::for_each_node(view, [&](const auto& node) {
        if (is_among(stopping, node.node) || is_in_unready_pod(view, details, node.node) ||
            !has_fresh_result(before, node.node))
            gone.insert(node.node);
    });
    for (const auto& [key, node] : view.recent_failures.nodes) {
        if (node.fault != cluster::Intermittence::none) gone.insert(key.second);
    }
    if (!view.druid) return gone;
    for_each_process_kind(*view.druid, [&](const auto& nodes) {
        for (const auto& node : nodes) {
            if ((node.was_listed() && node.unannounced_since) ||
                (view.zookeeper && view.zookeeper->announced(node.node, before.now) == false))
                gone.insert(node.node);
        }
    });
    for (const auto& verdict : invariants::broker::view_diverges(view, before.now)) {
        if (verdict.state == State::violated) gone.insert(verdict.node);
    }
    return gone;
}

cluster::ClusterView without(cluster::ClusterView view, const Names& gone, Monotonic now) {
    // Later than every answer, so that no old answer through a Router shows that they work.
    const auto at = Instant{now, analysis::wall_time(view, now)} + 1ms;
    const auto refuse = [&](auto* history) {
        if (history)
            history->record({.asked = at,
                             .answered = at + 1ms,
                             .answer = std::unexpected(Failure{.reason = Reason::refused})});
    };
    cluster::for_each_node(view, [&]<class One>(One& node) {
        if (!gone.contains(node.node)) return;
        node.peer_observation.reset();
        cluster::for_each_check(cluster::checks_of<One>,
                                [&](const auto& check) { refuse(check.of(node)); });
        if constexpr (std::same_as<One, cluster::DatabaseNode>) refuse(&node.state);
    });
    if (view.druid) view.druid->assumed_stopped = std::vector(gone.begin(), gone.end());
    return view;
}

void judge_druid(Stop& stop) {
    const auto& view = stop.before.view;
    if (!view.druid->names_compared || !view.druid->knows_all_masters)
        return stop.object(
            {Outcome::unknown, "The agent does not know all processes of Druid yet."});
    if (view.zookeeper &&
        !stop.require(invariants::zookeeper::quorum_lost(*stop.before.ensemble, stop.now),
                      "Druid could neither notice the stop nor elect a leader."))
        return;
    for (const auto role : cluster::both_roles) judge_role(stop, role);
    if (stop.judges_segments && has_kind(stop.nodes, Kind::historical)) judge_historicals(stop);
    if (has_kind(stop.nodes, Kind::worker) || has_kind(stop.nodes, Kind::task)) judge_tasks(stop);
    if (has_kind(stop.nodes, Kind::worker)) judge_workers(stop);
    if (has_kind(stop.nodes, Kind::broker)) judge_brokers(stop);
    if (has_kind(stop.nodes, Kind::router)) judge_routers(stop);
    if (has_kind(stop.nodes, Kind::balancer)) judge_balancers(stop);
}

void require_watched_nodes(Stop& stop) {
    for (const auto& node : stop.nodes) {
        if (node.kind == Kind::unwatched)
            stop.object(
                {.outcome = Outcome::unknown,
                 .problem = node.name + " belongs to Druid, but the agent does not watch it.",
                 .remedy =
                     "Write it into the file, or give its pod the label `component` with its role.",
                 .risk = Risk::other_parts});
        if (node.kind == Kind::dependency)
            stop.object(
                {.outcome = Outcome::unknown,
                 .problem =
                     node.name + " may be Druid's ZooKeeper or metadata store, and is not watched.",
                 .remedy = "Write the sections `zookeeper` and `metadata_store`.",
                 .risk = Risk::other_parts});
    }
}

/// Whether the part lacks its proof because of a false leader that stops. That stop is the repair,
/// and `judge_role` demands a working leader after it.
bool is_repaired_by(const Stop& stop, const watch::Part& part) {
    if (!stop.before.view.druid) return false;
    return std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
        const bool needs_role = part.name == by_role(role, "data", "ingestion") &&
                                part.state == watch::PartState::unknown;
        if ((part.name != name_of(role) && !needs_role) || !stop.before.druid().has(role))
            return false;
        const auto false_leaders = invariants::role::multiple_leaders(stop.before, role).culprits;
        return !false_leaders.empty() &&
               std::ranges::all_of(false_leaders, [&](const auto& node) { return stop.has(node); });
    });
}

/// Each part of the health must be proved without the nodes that are silent or just leaving. The
/// nodes that stop are left to the judges of their tiers, because no view can show that another
/// node will take over.
void require_all_parts(Stop& stop, Situation& situation) {
    if (stop.before.view.metadata && !has_kind(stop.nodes, Kind::metadata)) require_commits(stop);
    auto leaving = gone_after(stop.before, stop.details, {});
    std::erase_if(leaving, [&](const auto& node) {
        return stop.has(node) && has_fresh_result(stop.before, node);
    });
    // The stop of a Historical that fails queries is the repair.
    if (stop.before.view.druid) {
        for (const auto& server : analysis::unusable_servers(stop.before)) {
            if (stop.has(server))
                leaving.insert(analysis::label_of_server(stop.before.druid(), server));
        }
    }
    const auto& at_present = situation.unproved_without({});
    for (const auto& part : situation.unproved_without(leaving)) {
        if (is_repaired_by(stop, part)) continue;
        const auto known = std::ranges::find(at_present, part.name, &watch::Part::name);
        const bool is_broken =
            known != at_present.end() && known->state == watch::PartState::broken;
        const auto why =
            known != at_present.end()
                ? known->why
                : fmt::format("It may need nodes that are silent, not ready or unreliable: {}.",
                              analysis::enumerate_some({leaving.begin(), leaving.end()}));
        stop.object({.outcome = is_broken ? Outcome::not_now : Outcome::unknown,
                     .problem = fmt::format("The part `{}` is {}. {}", part.name,
                                            is_broken ? "broken" : "not proved", why),
                     .remedy = is_broken
                                   ? "Repair that part first: see `druidwatch status`."
                                   : "Ask again. If the answer stays, see `druidwatch status`.",
                     .risk = Risk::other_parts});
    }
}

Answer answer_to(Situation& situation, const Details& details, const Nodes& nodes,
                 const Request& request, bool judges_segments) {
    const auto& before = situation.facts;
    const auto& view = before.view;
    const auto view_after = without(view, gone_after(before, details, nodes), before.now);
    const analysis::Facts after(view_after, before.now);
    Stop stop{before, after, details, nodes, request, before.now, judges_segments};
    for (const auto& node : nodes) stop.answer.nodes.push_back(node.name);
    if (view.kubernetes && !view.kubernetes->is_current())
        stop.object({Outcome::unknown, "The pods can't be read. " + view.kubernetes->error});
    // A removal and the audit ask about the future, in which the nodes would be missed.
    if (!request.remove && !request.is_failure && std::ranges::all_of(nodes, [&](const Node& node) {
            return is_proved_dead(before, details, node);
        })) {
        for (const auto& node : nodes)
            stop.note(node.name + " is down already, so its stop takes nothing away.");
        return std::move(stop.answer);
    }
    require_watched_nodes(stop);
    if (has_kind(nodes, Kind::zookeeper)) judge_zookeeper(stop);
    if (has_kind(nodes, Kind::metadata)) judge_metadata(stop);
    if (has_kind(nodes, Kind::endpoint))
        stop.lose_tier("Druid would lose its address of the metadata store.",
                       "Tasks could not start or publish segments.", 1, true);
    if (std::ranges::any_of(nodes, [](const Node& node) {
            return node.kind <= Kind::master || node.kind == Kind::task ||
                   node.kind == Kind::balancer;
        }))
        judge_druid(stop);
    if (stop.answer.objections.empty()) require_all_parts(stop, situation);
    return std::move(stop.answer);
}

}  // namespace

const std::vector<watch::UnprovedPart>& Situation::unproved_without(const Names& nodes) {
    const auto [known, is_new] = unproved_.try_emplace(nodes);
    if (is_new)
        known->second = watch::unproved_parts({without(facts.view, nodes, facts.now), facts.now});
    return known->second;
}

Answer judge(Situation& situation, const Details& details, const Nodes& nodes,
             const Request& request) {
    return answer_to(situation, details, nodes, request, true);
}

Answer judge_without_segments(Situation& situation, const Details& details, const Nodes& nodes,
                              const Request& request) {
    return answer_to(situation, details, nodes, request, false);
}

bool Stop::has(const std::string& node) const { return is_among(nodes, node); }

bool Stop::is_pod_unready(const std::string& node) const {
    return is_in_unready_pod(before.view, details, node);
}

void Stop::object(Objection objection) {
    if (objection.risk && request.accepted.contains(*objection.risk)) {
        note(fmt::format("Accepted: {}", trimmed(objection.problem + " " + objection.impact)));
    } else {
        answer.object({std::move(objection)});
    }
}

bool Stop::require(const invariants::Verdict& verdict, std::string impact, std::string remedy) {
    if (remedy.empty())
        remedy = verdict.culprits.empty() ? "Unless an election or a failover is running, repair "
                                            "this first: see `druidwatch status`."
                                          : remedy_for(verdict.culprits);
    if (verdict.state == State::unknown) object({Outcome::unknown, verdict.text});
    if (verdict.state == State::violated)
        object({Outcome::not_now, verdict.text, std::move(impact), std::move(remedy)});
    return verdict.state == State::holds;
}

void Stop::note_spares(std::string_view kind, int spares) {
    if (spares > 0)
        return note(
            fmt::format("Then {} more {}{} may fail.", spares, kind, spares == 1 ? "" : "s"));
    auto text = fmt::format("Then no other {} may fail.", kind);
    if (!request.remove) return note(std::move(text));
    object({Outcome::no, std::move(text), "The next failure would be an outage.",
            fmt::format("Add another {} first.", kind), Risk::single_node});
}

void Stop::lose_tier(std::string problem, std::string impact, std::size_t stopped,
                     bool are_all_known) {
    object({Outcome::no, std::move(problem), std::move(impact),
            stopped > 1 ? "Stop fewer nodes at a time." : "Start another one first.",
            stopped > 1 ? std::nullopt : std::optional(Risk::single_node), are_all_known});
}

void Stop::wait_for(const std::vector<std::string>& others, std::string problem,
                    std::string impact) {
    const auto names = analysis::enumerate_some(others);
    if (std::ranges::any_of(others, [&](const auto& node) {
            return (!has_fresh_result(before, node) ||
                    before.newest_results().at(node).reach >= ProbeStatus::not_allowed) &&
                   !is_pod_unready(node) && !is_down_or_failing(before, node);
        }))
        return object({Outcome::unknown,
                       fmt::format("It depends on {}, and the agent lacks fresh answers.", names)});
    object({Outcome::not_now, std::move(problem), std::move(impact), remedy_for(others)});
}

std::string Stop::remedy_for(const std::vector<std::string>& others) const {
    auto broken = others;
    std::erase_if(broken, [&](const auto& node) { return !is_down_or_failing(before, node); });
    if (!broken.empty())
        return fmt::format("Start or repair {} first.", analysis::enumerate_some(broken));
    return fmt::format(
        "After a restart or an election, wait for {}. Otherwise see `druidwatch status` for the "
        "repair.",
        analysis::enumerate_some(others));
}

}  // namespace druidwatch::stopping
