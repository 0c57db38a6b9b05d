#pragma once

#include <map>

#include "cluster/kubernetes/kubernetes_view.hpp"
#include "config/config.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::probes::kubernetes {

/// Asks the API server for the zone of each pod's worker. After a failure, the other workers are
/// left out.
net::Task<std::map<std::string, std::string>> read_zones(net::Loop& loop,
                                                         config::Kubernetes settings,
                                                         std::vector<cluster::Pod> pods,
                                                         milliseconds timeout);

}  // namespace druidwatch::probes::kubernetes
