#include "invariants/node_down.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/lost_hosts.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/restarts.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::ClusterView;

/// " It led as Coordinator and Overlord, and m2:8081 took over." Empty for a standby.
std::string lost_roles(const cluster::DruidView& druid, const NodeStatus& master) {
    // At a normal end, a master gives up its roles some seconds before it closes its port.
    const auto shortly_before = master.since - 10s;
    std::map<std::string, std::vector<std::string>> by_successor;
    for (const auto role : cluster::both_roles) {
        const auto& history = druid.history_of(role);
        const auto failover =
            std::ranges::find(history.failovers, master.node, &cluster::Failover::from);
        if (history.leader == master.node) {
            if (history.last_proof && history.last_proof->answered.mono >= shortly_before)
                by_successor[""].push_back(display_name(role));
        } else if (failover != history.failovers.end() &&
                   failover->last_proof_of_old.mono >= shortly_before) {
            by_successor[failover->to].push_back(display_name(role));
        }
    }
    std::string text;
    for (const auto& [successor, roles] : by_successor)
        text += fmt::format(" It led as {}{}.", enumerate(roles),
                            successor.empty() ? "" : ", and " + successor + " took over");
    return text;
}

template <class Node>
Verdict process_down(const Facts& facts, const Node& process) {
    const auto status = facts.status_of(process);
    if (status.status == Status::answers) return holds();
    const bool must_run =
        process.configured || std::ranges::count(facts.view.expected_back, process.node) > 0;
    if (status.status == Status::down && !must_run && has_ended_normally(facts.view, process))
        return holds();
    if (status.status == Status::reached_by_peer) return reached_by_peer(status);
    if (status.status == Status::down) {
        std::string kind(name_of(Node::kind.tier));
        kind.front() = static_cast<char>(std::toupper(kind.front()));
        auto text = fmt::format("{} {} is down.", kind, status.node);
        if (restarting_since(facts.view, process.node)) text += " It has ended normally.";
        if (Node::kind.tier == Tier::master) text += lost_roles(facts.druid(), status);
        return violated(std::move(text), status.evidence());
    }
    return unknown(
        status.check == cluster::ProbeStatus::rejected
            ? fmt::format("{} gives no usable answer: {}.", status.node, describe(*status.failure))
            : fmt::format("{} does not answer. It may be down, or the network may be broken.",
                          status.node),
        status.evidence());
}

}  // namespace

Verdicts processes_down(const Facts& facts, Tier tier) {
    Verdicts all;
    if (!facts.view.druid || (tier == Tier::historical && !watches_historicals(facts.druid())))
        return all;
    for_each_process_kind(facts.druid(), [&]<class Node>(const cluster::NodesOfKind<Node>& nodes) {
        if (Node::kind.tier == tier)
            all = evaluate_each(nodes, [&](const Node& node) { return process_down(facts, node); });
    });
    return all;
}

/// A process that has lost its session may never announce itself again (apache/druid 6130).
Verdicts not_announced(const Facts& facts, Tier tier) {
    if (!facts.view.druid) return {};
    const bool is_broker = tier == Tier::broker;
    if (!is_broker && !watches_historicals(facts.druid())) return {};
    const auto unannounced = facts.unannounced(tier);
    const bool has_list = reported_processes(facts.view, facts.now) != nullptr;
    const auto evaluate = [&](const auto& node) {
        // Some files give no list at all. Then only a process that was seen to leave is in doubt.
        if (!has_list &&
            (!node.ready.current(facts.now) || (node.was_announced && node.unannounced_since)))
            return unknown(fmt::format("It is not known whether {} is announced.", node.node));
        if (std::ranges::count(unannounced, &node) == 0) return holds();
        const auto& list = *last_reported_processes(facts.view);
        auto verdict = violated(
            fmt::format("{} {} answers, but is not announced any more. {}",
                        is_broker ? "Broker" : "Historical", node.node,
                        is_broker ? "Routers don't use it, and it may not learn of new segments."
                                  : "Brokers don't use its segments."),
            {said(node.node, *node.ready.newest(), "readiness: 200"),
             said("announcements", list, node.node + " is not among them")});
        // ZooKeeper tells of a change at once, but the Coordinator's list may be 30 s old.
        if (!facts.view.zookeeper) verdict.last_proof = list.answered.mono;
        return verdict;
    };
    return is_broker ? evaluate_each(facts.druid().brokers, evaluate)
                     : evaluate_each(facts.druid().historicals, evaluate);
}

Verdict reached_by_peer(const NodeStatus& status) {
    auto verdict = holds_by_witness(
        fmt::format("This agent can't reach {}, but {} can. The network is broken, not the node.",
                    status.node, status.peer->peer),
        status.evidence());
    verdict.by_peer = true;
    return verdict;
}

Verdicts host_down(const ClusterView& view, Tier tier, Monotonic now) {
    Verdicts all;
    for (const auto& [name, host] : view.lost_hosts) {
        for (const auto& [tier_of_node, node] : host.nodes) {
            if (tier_of_node != tier) continue;
            auto verdict = holds();
            if (host.are_all_down) {
                verdict =
                    violated(fmt::format("{} is down, like every watched node on the host {}. "
                                         "Check the host first.",
                                         node, name),
                             host.evidence);
            } else if (!host.answers_since) {
                verdict =
                    unknown(fmt::format("It is not known whether the host {} is back.", name));
            } else if (!host.well_since && now - *host.answers_since < nodes_start_within) {
                verdict = unknown(
                    fmt::format("The host {} is back. Its nodes may still be starting.", name));
            }
            verdict.by_peer = host.by_peer;
            all.push_back(std::move(verdict).of(node));
        }
    }
    return all;
}

}  // namespace druidwatch::invariants
