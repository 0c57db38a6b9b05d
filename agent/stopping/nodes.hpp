#pragma once

#include "cluster/cluster_view.hpp"
#include "stopping/details.hpp"
#include "stopping/request.hpp"

namespace druidwatch::stopping {

/// In the order of a rolling restart. That of Druid's processes is from its page "Rolling updates".
BOOST_DEFINE_ENUM_CLASS(Kind, historical, worker, broker, router, overlord, master, zookeeper,
                        metadata, balancer, endpoint)

/// Something that an operator can stop.
struct Node {
    Kind kind;
    std::string name;                 ///< as on the page
    std::vector<std::string> also{};  ///< other host:port, and the name of its pod
    bool leads = false;
    std::string host{};                     ///< the same text for all nodes of a host
    std::vector<std::string> host_names{};  ///< every name and address of it
    std::string zone{};

    /// A load balancer, or the address in front of the databases. It may belong to no single host.
    bool is_proxy() const { return kind >= Kind::balancer; }
    /// Also takes a URL, and pod/NAME.
    bool is_called(std::string other) const;
    /// Also takes the host's name without its domain.
    bool is_on(const std::string& other, const Details& details) const;
};

using Nodes = std::vector<Node>;

/// All nodes of a cluster, also the workers and Historicals that only `details` has.
Nodes nodes_of(const cluster::ClusterView& view, const config::Cluster& config,
               const Details& details, Monotonic now);

/// Those that the request names.
Nodes chosen(Nodes nodes, const Request& request, const Details& details);

bool has_kind(const Nodes& nodes, Kind kind);

}  // namespace druidwatch::stopping
