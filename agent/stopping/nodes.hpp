#pragma once

#include <unordered_set>

#include "cluster/cluster_view.hpp"
#include "stopping/details.hpp"
#include "stopping/request.hpp"

namespace druidwatch::stopping {

/// Whether the host of a node is known, or why it is not.
enum class Place {
    known,
    nowhere,      ///< a pod that no worker has taken
    unknown_pod,  ///< it may be a pod, but no listed pod has its address
    no_address,   ///< so its host may have another name, too
    localhost,    ///< so it is not known which of the other hosts is meant
};

/// Something that an operator can stop.
struct Node {
    Kind kind;
    std::string name;                 ///< as on the page
    std::vector<std::string> also{};  ///< other host:port, and the name of its pod
    bool leads = false;
    std::string host{};                     ///< the same text for all nodes of a host
    std::vector<std::string> host_names{};  ///< every name and address of it
    std::string zone{};
    Place place = Place::known;
    std::string pod{};

    /// It may be a load balancer or a Service, and then belongs to no single host.
    bool may_be_proxy() const { return kind >= Kind::balancer; }
    /// Also takes a URL, and pod/NAME.
    bool is_called(std::string other) const;
    /// Also takes the host's name without its domain.
    bool is_on(const std::string& other, const Details& details) const;
};

using Nodes = std::vector<Node>;

/// Finds at once whether a name is that of any of some nodes, as `Node::is_called` does for one.
class NodeNames {
  public:
    NodeNames() = default;
    explicit NodeNames(const Nodes& nodes);

    void add(const std::string& name);
    bool contains(const std::string& name) const;
    bool has_name_of(const Node& node) const;

  private:
    std::unordered_set<std::string> names_;
};

/// All nodes of a cluster, also those that the agent does not watch, with their places.
Nodes nodes_of(const cluster::ClusterView& view, const config::Cluster& config,
               const Details& details, Monotonic now);

/// Those that the request names. A plan without names has all.
Nodes chosen(Nodes nodes, const Request& request, const Details& details);

bool is_among(const Nodes& nodes, const std::string& name);
bool has_kind(const Nodes& nodes, Kind kind);

}  // namespace druidwatch::stopping
