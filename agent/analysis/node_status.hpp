#pragma once

#include <string_view>

#include "cluster/evidence.hpp"
#include "cluster/peer_observation.hpp"

namespace druidwatch::analysis {

/// What all witnesses say about one node. A later value is closer to a proof that the node is gone.
enum class Status {
    answers,
    reached_by_peer,  ///< it answers another agent, but not this one
    not_checked,      ///< it was not asked, or the reason for its failure is the agent
    silent,           ///< it gives no usable answer, and nothing shows why
    /// The process fails, and not the network. A proxy or a firewall may look the same, so only the
    /// rule about a whole service takes this as a proof.
    failing,
    down,  ///< it refuses connections, or it is silent and others have lost it, too
};

/// Whether the node may be up or down.
inline bool is_unclear(Status status) {
    return status != Status::answers && status != Status::down;
}

/// For this time, a process that hangs may only be in a garbage collection.
inline constexpr milliseconds longest_pause = 15s;

/// Whether the server answered with an error of its own, or ended the connection.
inline bool is_server_error(const Failure& failure) {
    return failure.reason == Reason::unavailable || is_disconnect(failure.reason);
}

/// The status of one node with its proof. It refers to the view.
struct NodeStatus {
    std::string_view node;
    Status status = Status::answers;
    std::string_view witness{};  ///< "is not announced any more"; empty if the check says it all
    Monotonic since{};           ///< when its liveness check began to fail

    cluster::ProbeStatus check = cluster::ProbeStatus::answers;  ///< the last result of that check
    const Failure* failure = nullptr;
    WallTime failed_at{};
    const cluster::PeerObservation* peer = nullptr;  ///< that reaches it

    /// The failure and the witness, a line each.
    cluster::EvidenceList evidence() const;
};

}  // namespace druidwatch::analysis
