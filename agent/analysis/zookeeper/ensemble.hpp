#pragma once

#include <vector>

#include "analysis/node_status.hpp"
#include "analysis/zookeeper/quorum_system.hpp"
#include "cluster/zookeeper/memberships.hpp"

namespace druidwatch::analysis {

/// What the answers of all members together say about the ensemble. It refers to the view that they
/// are in.
struct Ensemble {
    struct Member {
        const cluster::ZooKeeperMember* asked;
        ServerId id;
        cluster::MembershipStatus belonging;
        bool ours;  ///< it belongs to the watched ensemble, so what it does counts
        bool voter;
        bool serves;          ///< it grants sessions, or says that it leads, follows or observes
        bool answers_at_all;  ///< even if only `imok`
        /// It does not answer the agent, and the leader was asked after it must have noticed a
        /// loss. So the member follows this leader, or it is down.
        bool may_follow = false;
        /// It does not answer the agent, but the leader counts it. So it runs.
        bool leader_counts_it = false;
        bool may_be_counted =
            false;             ///< the leader counts some members that do not answer the agent
        bool is_lost = false;  ///< it is silent, and the others have lost it, too
        /// It serves, but does not write its log, so it acknowledges no transaction.
        bool is_log_stalled = false;
        Status status = Status::not_checked;  ///< `Facts` sets it
    };

    const cluster::ZooKeeperView* view;
    QuorumSystem quorum;
    std::vector<Member> members;
    std::vector<ServerId> not_configured;  ///< voters that are not in druidwatch's configuration
    /// A write was committed: a member granted a session, or the leader's log grew.
    bool proven = false;
    Monotonic proven_at{};  ///< the last such write is newer than this
    /// If no member grants a writable session: the last sign of a quorum. That is when the last of
    /// the members began to fail, or when the leader's log grew after that.
    Instant last_sign{};
    int synced_voters = 0;  ///< as the leader tells, itself included; 0 if no leader tells it
    int counted_out_of_reach = 0;  ///< those of them that do not answer the agent

    /// The voters that serve. If the leader counts more synced voters than these, others are added,
    /// up to the leader's number: voters that are not configured here, and then those that do not
    /// answer the agent, for example because they have only a secureClientPort now.
    ServerIds alive() const;
    /// These voters, without those that do not write their log.
    ServerIds without_stalled(ServerIds voters) const;
    int seen_alive() const;  ///< how many of the watched voters serve
};

Ensemble assess(const cluster::ZooKeeperView& view, Monotonic now);

/// Evidence that some voters are missing in the configuration, and what to do; nullopt if none is
/// missing.
std::optional<cluster::Evidence> unwatched_voters(const Ensemble& ensemble);

/// How many voters are synced with this member, itself included; nullopt unless it says that it
/// leads and counts them. ZooKeeper also counts removed and non-voting followers among its synced
/// followers (seen with 3.8.0), so these are subtracted.
std::optional<int> synced_voters(const cluster::ZooKeeperMember& member, Monotonic now);

}  // namespace druidwatch::analysis
