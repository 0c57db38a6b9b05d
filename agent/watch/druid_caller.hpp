#pragma once

#include "cluster/cluster_view.hpp"
#include "probes/gate/caller.hpp"
#include "watch/reload/settings.hpp"

namespace druidwatch::watch {

/// Whether the view proves a quorum. If ZooKeeper is not watched, nobody can tell, and the result
/// is true.
bool may_send_blocking_requests(const cluster::ClusterView& view, Monotonic now);

/// Who asks Druid with the login of this cluster, which must have Druid.
probes::Caller druid_caller(const config::Cluster& cluster, const Settings& settings,
                            probes::Sender sender, std::function<bool()> has_quorum);

}  // namespace druidwatch::watch
