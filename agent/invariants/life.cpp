#include "invariants/life.hpp"

#include <fmt/format.h>

#include "invariants/ensemble.hpp"
#include "invariants/witness.hpp"

namespace druidwatch::invariants {

using cluster::ClusterView;
using cluster::Master;
using cluster::Reach;

namespace {

/// Whether the process is announced by any of its names; nullopt if it never was. Without
/// ZooKeeper, the last list counts that the leading Coordinator or DNS gave.
std::optional<bool> announced(const ClusterView& view, const cluster::Process& process,
                              Monotonic now) {
    if (!view.zookeeper) {
        return process.was_listed() ? std::optional(!process.unannounced_since) : std::nullopt;
    }
    auto found = view.zookeeper->announced(process.node, now);
    for (const auto& name : process.also) {
        const auto also = view.zookeeper->announced(name, now);
        if (also && (!found || *also)) found = also;
    }
    // While ZooKeeper can't write, a process that has started again can't announce itself.
    if (found == false && !is_quorum_proven(*view.zookeeper, now)) return {};
    return found;
}

}  // namespace

Life life_of(const ClusterView& view, const cluster::Process& process, Reach reached,
             Monotonic now) {
    if (reached == Reach::answers) return Life::up;
    if (reached == Reach::down) return Life::down;
    if (reached != Reach::silent) return Life::unclear;
    return announced(view, process, now) == false ? Life::down : Life::unclear;
}

Reach reach(const Master& master, Monotonic now) {
    auto best = Reach::unknown;
    for (const auto role : cluster::both_roles) {
        const auto* answers = master.role(role);
        if (!answers) continue;
        best = std::min(best, cluster::reach(answers->leads, now));
    }
    return best;
}

Life life_of(const ClusterView& view, const Master& master, Monotonic now) {
    return unless_reached(life_of(view, master, reach(master, now), now), master.reached_by(now));
}

Life life_of(const ClusterView& view, const cluster::Broker& broker, Monotonic now) {
    const auto life = life_of(view, broker, cluster::reach(broker.ready, now), now);
    return unless_reached(life, broker.reached_by(now));
}

Verdict reached_by_peer(const std::string& node, const cluster::PeerWord& word,
                        cluster::EvidenceList evidence) {
    evidence.push_back(said_by(word, node));
    auto verdict = holds();
    verdict.text =
        fmt::format("This agent can't reach {}, but {} can. The network is broken, not the node.",
                    node, word.peer);
    verdict.evidence = std::move(evidence);
    verdict.by_peer = true;
    return verdict;
}

Verdict process_down(Life life, std::string_view kind, const std::string& node,
                     const cluster::PeerWord* by_peer, cluster::EvidenceList evidence) {
    if (by_peer) return reached_by_peer(node, *by_peer, std::move(evidence));
    if (life == Life::down) {
        return violated(fmt::format("{} {} is down.", kind, node), std::move(evidence));
    }
    return unknown(
        fmt::format("{} does not answer. It may be down, or the network may be broken.", node),
        std::move(evidence));
}

cluster::EvidenceList evidence_of(const Master& master) {
    cluster::EvidenceList list;
    for (const auto role : cluster::both_roles) {
        const auto* answers = master.role(role);
        if (!answers) continue;
        add_evidence(list, master.node, answers->leads, [&](bool leads) {
            return fmt::format("isLeader of the {}: {}", name_of(role), leads ? "yes" : "no");
        });
    }
    return list;
}

}  // namespace druidwatch::invariants
