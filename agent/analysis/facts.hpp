#pragma once

#include <map>
#include <optional>

#include "analysis/newest_results.hpp"
#include "analysis/node_status.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "cluster/cluster_view.hpp"

namespace druidwatch::analysis {

/// A cluster at one moment, with the status of each node. Rules, headroom, page and `ok-to-stop`
/// read the status here, so that they can't disagree about which node is down. It refers to the
/// view, whose nodes and answers must not change meanwhile.
class Facts {
  public:
    /// Goes through the table of witnesses in node_status.cpp for each node that does not answer.
    Facts(const cluster::ClusterView& cluster, Monotonic time);

    const cluster::ClusterView& view;
    Monotonic now;
    std::optional<Ensemble> ensemble;  ///< nullopt without ZooKeeper

    /// Call these only if the view has that part.
    const cluster::DruidView& druid() const { return *view.druid; }
    const cluster::MetadataView& store() const { return *view.metadata; }

    template <class Node>
    NodeStatus status_of(const Node& node) const {
        return status_of(tier_of_node<Node>(), node.node);
    }
    NodeStatus status_of(Tier tier, std::string_view node) const;
    bool is_down(const auto& node) const { return status_of(node).status == Status::down; }
    bool is_any_down() const;

    /// Whether the process was announced, and is not now.
    bool has_left(const cluster::Process& process) const;

    /// The Brokers or Historicals that are ready, but that Druid does not announce any more.
    std::vector<const cluster::Process*> unannounced(Tier tier) const;

    /// Computed at the first call, because it goes over all checks of all nodes.
    const NewestResults& newest_results() const;

  private:
    template <class Node>
    static constexpr Tier tier_of_node() {
        if constexpr (std::same_as<Node, cluster::ZooKeeperMember>) {
            return Tier::zookeeper;
        } else if constexpr (std::same_as<Node, cluster::DatabaseNode>) {
            return Tier::metadata;
        } else {
            return Node::kind.tier;
        }
    }

    /// Without the nodes that answer, so it is empty in a healthy cluster.
    std::map<std::pair<Tier, std::string_view>, NodeStatus> statuses_;
    mutable std::optional<NewestResults> newest_results_;
};

}  // namespace druidwatch::analysis
