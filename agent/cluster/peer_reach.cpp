#include "cluster/peer_reach.hpp"

namespace druidwatch::cluster {

bool record_peer_report(ClusterView& view, const std::string& peer, const PeerReach& reach,
                        Instant asked) {
    bool changed = false;
    for_each_node(view, [&](auto& node) {
        const bool before = node.reached_by(asked.mono) != nullptr;
        const auto found = reach.find(node.node);
        const auto& old = node.peer_observation;
        if (found != reach.end()) {
            PeerObservation observed{peer, asked + -found->second, asked.mono};
            if (old && asked.mono - old->heard <= PeerObservation::fresh_for)
                observed.reached_since = old->reached_since;
            if (!old || old->peer == peer || old->answered.mono < observed.answered.mono) {
                node.peer_observation = observed;
            }
        } else if (old && old->peer == peer) {
            node.peer_observation.reset();
        }
        changed = changed || before != (node.reached_by(asked.mono) != nullptr);
    });
    return changed;
}

std::optional<Monotonic> next_peer_observation_ends(const ClusterView& view, Monotonic now) {
    std::optional<Monotonic> next;
    for_each_node(view, [&](const auto& node) {
        const auto* observed = node.reached_by(now);
        if (!observed) return;
        const auto ends = observed->heard + PeerObservation::fresh_for + 1ms;
        next = std::min(next.value_or(ends), ends);
    });
    return next;
}

}  // namespace druidwatch::cluster
