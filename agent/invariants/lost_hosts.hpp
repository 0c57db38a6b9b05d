#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/cluster_view.hpp"
#include "cluster/evidence.hpp"
#include "invariants/verdict.hpp"

// In small clusters, one host has a server of each kind. If that host fails, a person must hear of
// the host, and not of each of its servers.

namespace druidwatch::invariants {

/// Proves that a silent node is down, because its whole host is lost: all watched nodes on the host
/// are silent, and others have lost its masters, its Brokers and its ZooKeeper member. Returns one
/// of these as evidence.
///
/// ZooKeeper notices after the session timeout at the latest that the host is gone. A standby of
/// PostgreSQL needs a minute (wal_receiver_timeout) to notice that its primary is gone.
std::optional<cluster::Evidence> proof_of_lost_host(const cluster::ClusterView& view,
                                                    const std::string& node, Monotonic now);

/// The rules about ZooKeeper and the metadata store see nothing else of the cluster. So this notes
/// in their nodes what others know of them. Call it before `note_lost_hosts`.
void note_witnesses(cluster::ClusterView& view, Monotonic now);

/// How long the nodes of a lost host may take to start after the host is back. After that, each
/// node that is still down has a fault of its own.
inline constexpr milliseconds nodes_start_within = 5min;

/// Finds the hosts on which every watched node is down, and notes them in the view. Call it before
/// the rows are evaluated. Hosts with nodes of only one tier are left out: the alerts of one tier
/// are one notification anyway.
///
/// A host is remembered until all its nodes have been up for a while. The agent forgets announced
/// nodes ten minutes after they have gone, so later it may not see that the host had several.
void note_lost_hosts(cluster::ClusterView& view, Monotonic now);

/// The row HostDown of each tier, with a verdict for each node of the tier on a lost host. It
/// evaluates what `note_lost_hosts` has found.
Verdicts host_down(const cluster::ClusterView& view, Tier tier, Monotonic now);

}  // namespace druidwatch::invariants
