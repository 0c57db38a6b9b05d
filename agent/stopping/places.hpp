#pragma once

#include "analysis/facts.hpp"
#include "stopping/answer.hpp"
#include "stopping/nodes.hpp"

// Finds the host and the zone of each node. A node whose place is not known may be in the place
// that stops, so it prevents a yes.

namespace druidwatch::stopping {

/// The pod of a node: by its label, or else by the name or the address in this host:port.
const cluster::Pod* pod_of(const cluster::ClusterView& view, const Details& details,
                           const std::string& node);

/// "data" for zk-0.zk.data.svc; empty if the host is no name of Kubernetes.
std::string namespace_in(const std::string& host, const Details& details);

void put_into_pod(Node& node, const cluster::Pod& pod);
void find_hosts(Nodes& nodes, const cluster::ClusterView& view, const config::Cluster& config,
                const Details& details);
/// Empty if the node has no zone, or if the file puts it into two.
std::string zone_of(const Node& node, const config::Cluster& config, const Details& details);

/// Whether Kubernetes has a worker of this name. Without this proof, the name may be a typing
/// error.
bool is_worker(const std::string& name, const Details& details);

/// What keeps the agent from knowing everything that is on a host, or in a zone.
std::vector<Objection> gaps_of_hosts(const analysis::Facts& facts, const Details& details,
                                     const Nodes& all);
std::vector<Objection> gaps_of_zones(const analysis::Facts& facts, const Details& details,
                                     const Nodes& all);

}  // namespace druidwatch::stopping
