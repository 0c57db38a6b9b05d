#include "stopping/stop.hpp"

#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "analysis/returns.hpp"
#include "base/text.hpp"
#include "cluster/all_checks.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/zookeeper/zookeeper.hpp"
#include "stopping/dead_nodes.hpp"

namespace druidwatch::stopping {

namespace {

using cluster::ProbeStatus;
using invariants::State;
using Names = Situation::Names;

bool is_down_or_failing(const analysis::Facts& facts, const std::string& name) {
    return std::ranges::any_of(
        std::array{Tier::zookeeper, Tier::metadata, Tier::master, Tier::broker, Tier::router,
                   Tier::balancer, Tier::historical},
        [&](Tier tier) { return facts.status_of(tier, name).status >= analysis::Status::failing; });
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
void require_all_parts(Stop& stop) {
    auto& situation = stop.situation;
    if (stop.before.view.metadata && !has_kind(stop.nodes, Kind::metadata)) require_commits(stop);
    auto leaving = situation.unreliable(stop.details);
    std::erase_if(leaving, [&](const auto& node) {
        return stop.has(node) && has_fresh_result(stop.before, node);
    });
    // The stop of a node that fails queries is the repair. So a part may be proved with that node,
    // or without it.
    auto repaired = leaving;
    for (const auto& node : situation.failing_queries()) {
        if (stop.has(node)) repaired.insert(node);
    }
    const auto& after_repair = situation.unproved_without(repaired);
    const auto& at_present = situation.unproved_without({});
    for (const auto& part : situation.unproved_without(leaving)) {
        if (is_repaired_by(stop, part) ||
            std::ranges::count(after_repair, part.name, &watch::Part::name) == 0)
            continue;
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

/// If the new process of another node fails, as with a bad release, this one will fail, too. That
/// does not matter for a node that does no work anyway.
void require_no_restart(Stop& stop) {
    std::vector<std::string> others;
    for (const auto& node : stop.nodes) {
        auto its = stop.situation.restarting(node.kind);
        std::erase_if(its, [&](const auto& other) { return stop.has(other); });
        const bool is_idle = !its.empty() && stop.before.view.last_seen->find(node.name) &&
                             !does_its_work(stop.before, node.name);
        if (!is_idle) others.insert(others.end(), its.begin(), its.end());
    }
    if (others.empty()) return;
    sort_without_doubles(others);
    stop.object(
        {.outcome = Outcome::not_now,
         .problem = fmt::format("Another node of this kind is not back from its restart: {}.",
                                analysis::enumerate_some(others)),
         .remedy = "Wait until it does its work. If it does not start, repair it first.",
         .risk = Risk::other_parts});
}

/// The nodes that must not count after the stop. The judges of Historicals and workers read only
/// the details, so a stop of such nodes needs no view of its own.
Names gone_after(Situation& situation, const Details& details, const Nodes& stopping) {
    auto gone = situation.unreliable(details);
    if (std::ranges::all_of(stopping, [](const Node& node) { return node.kind <= Kind::worker; }))
        return gone;
    const NodeNames names(stopping);
    cluster::for_each_node(situation.facts.view, [&](const auto& node) {
        if (names.contains(node.node)) gone.insert(node.node);
    });
    return gone;
}

Answer answer_to(Situation& situation, const Details& details, const Nodes& nodes,
                 const Request& request, bool judges_segments) {
    const auto& before = situation.facts;
    const auto& view = before.view;
    const auto& after = situation.without(gone_after(situation, details, nodes));
    Stop stop{situation, before, after, details, nodes, request, before.now, judges_segments};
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
    if (stop.answer.objections.empty() && !request.is_failure) require_no_restart(stop);
    if (stop.answer.objections.empty()) require_all_parts(stop);
    return std::move(stop.answer);
}

}  // namespace

Answer judge(Situation& situation, const Details& details, const Nodes& nodes,
             const Request& request) {
    return answer_to(situation, details, nodes, request, true);
}

Answer judge_without_segments(Situation& situation, const Details& details, const Nodes& nodes,
                              const Request& request) {
    return answer_to(situation, details, nodes, request, false);
}

bool Stop::has(const std::string& node) const { return names.contains(node); }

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
    const auto listed = analysis::enumerate_some(others);
    if (std::ranges::any_of(others, [&](const auto& node) {
            return (!has_fresh_result(before, node) ||
                    before.newest_results().at(node).reach >= ProbeStatus::not_allowed) &&
                   !is_pod_unready(node) && !is_down_or_failing(before, node);
        }))
        return object(
            {Outcome::unknown,
             fmt::format("It depends on {}, and the agent lacks fresh answers.", listed)});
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
