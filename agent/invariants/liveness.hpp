#pragma once

#include <string>

#include "cluster/cluster_view.hpp"
#include "cluster/evidence.hpp"
#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// Whether a node is alive, by everything that tells about it.
enum class Liveness {
    up,
    down,     ///< it refuses, or it is silent and others have lost it, too
    unclear,  ///< it gave no usable answer, is silent, does not allow us, or was never asked
};

/// A node that a peer reaches is not down, even if we cannot reach it.
inline Liveness unless_reached(Liveness liveness, const cluster::PeerObservation* by_peer) {
    return liveness == Liveness::down && by_peer ? Liveness::unclear : liveness;
}

/// Evaluates a Druid process by the question that it is asked most often. It is down if it refuses,
/// or if it is silent and either not announced any more or in a pod that is not ready.
Liveness liveness_of(const cluster::ClusterView& view, const cluster::Process& process,
                     cluster::ProbeStatus reached, Monotonic now);

/// The first result of isLeader among the master's roles, in the order of `ProbeStatus`.
cluster::ProbeStatus probe_status(const cluster::Master& master, Monotonic now);
Liveness liveness_of(const cluster::ClusterView& view, const cluster::Master& master,
                     Monotonic now);
Liveness liveness_of(const cluster::ClusterView& view, const cluster::Broker& broker,
                     Monotonic now);

/// The hold of an outage if its nodes hang. A garbage collection looks the same for some seconds.
inline constexpr milliseconds hang_hold = 15s;

/// Whether the server answered with an error of its own, or ended the connection. A refused login
/// and an answer that is not understood may concern only the agent.
inline bool is_server_error(const Failure& failure) {
    return failure.reason == Reason::unavailable || is_disconnect(failure.reason);
}

/// Shows that the process fails `question`, and not the network to it: it answers with errors, its
/// host accepts its connections, or another process on its host answers.
///
/// This is weaker than `Liveness::down`: a proxy accepts connections, too, and a firewall may close
/// a single port. So only the rules about a whole tier use it, when nothing shows that the tier
/// works.
std::optional<cluster::Evidence> witness_of_failure(
    const cluster::ClusterView& view, const cluster::Process& process,
    const cluster::ObservationHistory<bool>& question, Monotonic now);

/// Whether a new process may have replaced this one that fails `question`, and the agent was not
/// told of it yet. Kubernetes replaces a pod at once. Without ZooKeeper, the agent looks for new
/// processes every 30 s.
template <class T>
bool may_be_replaced(const cluster::ClusterView& view, const cluster::Process& process,
                     const cluster::ObservationHistory<T>& question, Monotonic now) {
    const auto since = question.failing_since();
    return !view.zookeeper && !process.configured && !process.is_pod && since &&
           now < *since + config::Poll{}.processes.interval;
}

/// The verdict of NodeDown for a node that only a peer reaches: the network path from here is
/// broken, not the node. The verdict is `holds` and not `unknown`, because `unknown` would let an
/// alert that fires already go on firing. TargetUnknown reports the broken path.
Verdict reached_by_peer(const std::string& node, const cluster::PeerObservation& observed,
                        cluster::EvidenceList evidence);

/// The verdict of NodeDown for a Druid process that is not up. `kind` is what a person calls it:
/// "Broker".
Verdict process_down(Liveness liveness, cluster::ProbeStatus reached, std::string_view kind,
                     const std::string& node, const cluster::PeerObservation* by_peer,
                     cluster::EvidenceList evidence);

/// What the master answered to isLeader, for each of its roles.
cluster::EvidenceList evidence_of(const cluster::Master& master);

}  // namespace druidwatch::invariants
