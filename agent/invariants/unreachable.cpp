#include "invariants/unreachable.hpp"

#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/reported_processes.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::invariants {

using cluster::EvidenceList;
using cluster::ProbeStatus;

Verdict unreachable(const Facts& facts) {
    const auto& view = facts.view;
    const auto now = facts.now;
    EvidenceList evidence;
    bool was_any_accepted = false;
    for (const auto& [node, result] : facts.newest_results()) {
        if (result.reach == ProbeStatus::unknown) continue;
        if (result.reach != ProbeStatus::no_response) return holds();
        evidence.push_back({std::string(node), describe(*result.failure), result.ended_at});
        was_any_accepted = was_any_accepted || result.failure->was_accepted;
    }
    if (const auto& api = view.kubernetes;
        facts.newest_results().empty() && api && !api->error.empty())
        return violated(
            fmt::format("The agent knows no node of {}, because it can't read the pods: {}.",
                        view.name, api->error),
            {{cluster::KubernetesView::node, api->error, wall_time(view, now)}});
    if (facts.newest_results().empty() && view.druid) {
        for (const auto& name : view.druid->unresolved) {
            if (name.is_certain) return holds();  // the name server has answered
            if (!name.error.empty()) evidence.push_back(evidence_of(name, wall_time(view, now)));
        }
    }
    if (facts.newest_results().empty() && evidence.empty())
        return unknown("Nothing was asked yet.");
    if (evidence.empty()) return unknown("Every login waits for its next try.");
    auto text = fmt::format(
        "No node of {} answers or refuses a connection. The network between this agent and the "
        "cluster may be broken.",
        view.name);
    if (was_any_accepted) text += " But connections are accepted, so the processes may hang.";
    if (view.kubernetes && !view.kubernetes->error.empty())
        text += fmt::format(" The pods can't be read either: {}.", view.kubernetes->error);
    std::set<std::string> peers;
    for_each_node(view, [&](const auto& node) {
        const auto* by_peer = node.reached_by(now);
        if (!by_peer) return;
        peers.insert(by_peer->peer);
        evidence.push_back(said_by(*by_peer, node.node));
    });
    if (peers.empty()) return violated(std::move(text), std::move(evidence));
    // As for a single node: the network is broken, not the cluster.
    for (const auto& peer : peers) text += fmt::format(" {} reaches it.", peer);
    auto verdict = unknown(std::move(text), std::move(evidence));
    verdict.by_peer = true;
    return verdict;
}

std::optional<Monotonic> last_heard(const Facts& facts) {
    std::optional<Monotonic> last;
    for (const auto& [node, result] : facts.newest_results()) {
        if (result.reach == ProbeStatus::no_response || result.reach == ProbeStatus::unknown)
            continue;
        if (!last || result.at > *last) last = result.at;
    }
    return last;
}

}  // namespace druidwatch::invariants
