#include "invariants/node_down.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/lost_hosts.hpp"
#include "analysis/reported_processes.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::ClusterView;

template <class Node>
Verdict process_down(const Facts& facts, const Node& process) {
    const auto status = facts.status_of(process);
    if (status.status == Status::answers ||
        (status.status == Status::down && has_ended_normally(facts.view, process)))
        return holds();
    if (status.status == Status::reached_by_peer) return reached_by_peer(status);
    if (status.status == Status::down) {
        std::string kind(name_of(Node::kind.tier));
        kind.front() = static_cast<char>(std::toupper(kind.front()));
        return violated(fmt::format("{} {} is down.", kind, status.node), status.evidence());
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
    for_each_process_kind(facts.druid(), [&]<class Node>(const std::list<Node>& nodes) {
        if (Node::kind.tier == tier)
            all = evaluate_each(nodes, [&](const Node& node) { return process_down(facts, node); });
    });
    return all;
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
