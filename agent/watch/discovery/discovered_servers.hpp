#pragma once

#include "cluster/cluster_view.hpp"
#include "net/resolver.hpp"

namespace druidwatch::watch {

/// The ZooKeeper members and database nodes that exist now, by the pods and by the name server.
cluster::ServerList discovered_servers(const cluster::ClusterView& view,
                                       const config::Cluster& cluster, net::Resolver& resolver,
                                       Monotonic now);

}  // namespace druidwatch::watch
