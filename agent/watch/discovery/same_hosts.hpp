#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "cluster/cluster_view.hpp"
#include "net/resolver.hpp"

namespace druidwatch::watch {

/// Finds the names and addresses of nodes that lead to the same host, for
/// `ClusterView::same_hosts`. `addresses_of` returns what is known of a name. A name that leads to
/// several hosts stands only for itself, for example a Service of Kubernetes.
std::map<std::string, std::string> same_hosts(
    const cluster::ClusterView& view,
    const std::function<std::optional<net::Addresses>(const std::string& host)>& addresses_of);

}  // namespace druidwatch::watch
