#pragma once

#include "analysis/facts.hpp"

// In small clusters, one host has a server of each kind. If that host fails, a person must hear of
// the host, and not of each of its servers.

namespace druidwatch::analysis {

/// Whether the whole host of a silent node is lost: all watched nodes on the host are silent, and
/// its masters, its Brokers and its ZooKeeper member are down.
///
/// ZooKeeper notices after the session timeout at the latest that the host is gone. A standby of
/// PostgreSQL needs a minute (wal_receiver_timeout) to notice that its primary is gone.
bool is_host_lost(const Facts& facts, const std::string& node);

/// How long the nodes of a lost host may take to start after the host is back. After that, each
/// node that is still down has a fault of its own.
inline constexpr milliseconds nodes_start_within = 5min;

/// Finds the hosts on which every watched node is down. Store the result in the view before
/// the rows are evaluated. Hosts with nodes of only one tier are left out: the alerts of one tier
/// are one notification anyway.
///
/// A host is remembered until all its nodes have been up for a while. The agent forgets announced
/// nodes ten minutes after they have gone, so later it may not see that the host had several.
std::map<std::string, cluster::LostHost> lost_hosts(const Facts& facts);

}  // namespace druidwatch::analysis
