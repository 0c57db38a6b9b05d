#pragma once

#include "cluster/zookeeper/zookeeper_view.hpp"

namespace druidwatch::analysis {

/// What a member's answers to requests for a new session say about the ensemble's quorum.
enum class QuorumEvidence {
    proves_quorum,  ///< it granted a session, which is a write that a quorum committed
    /// For two rounds it granted no writable session (`failed_for_two_rounds`). Either it was
    /// silent, or it rejects sessions and says that it does not serve, or it is read-only.
    denies_quorum,
    absent,  ///< for two rounds, its host refuses or its certificate has expired
    /// It failed only once, or for another reason: its connections are exhausted, or TLS or
    /// authentication fails. If the agent's own certificate is wrong, all members reject it, so
    /// that proves nothing about the quorum.
    undecided,
    none,  ///< not asked lately
};

QuorumEvidence quorum_evidence_of(const cluster::ZooKeeperMember& member, Monotonic now);

/// Whether the member says that it does not serve, or only reads: it knows of no quorum. A
/// read-only member also closes the connection of every client that does not ask for a read-only
/// session.
bool knows_no_quorum(const cluster::ServerState& state);

/// Whether the member granted no writable session twice in a row, or was silent once for longer
/// than an election takes.
bool failed_for_two_rounds(const cluster::ZooKeeperMember& member, Monotonic now);

/// Since when the member has granted no writable session: when the first of these failed requests
/// was sent. nullopt if the newest request brought a writable session.
std::optional<Instant> fails_since(const cluster::ZooKeeperMember& member);

}  // namespace druidwatch::analysis
