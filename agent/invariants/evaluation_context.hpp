#pragma once

#include <optional>

#include "cluster/cluster_view.hpp"
#include "invariants/whole_cluster.hpp"
#include "invariants/zookeeper/ensemble.hpp"

namespace druidwatch::invariants {

/// A cluster at one moment, with what several rules derive from its view. It is made once for all
/// rules, because that takes longer than most rules. It refers to the view, which must not change
/// meanwhile.
struct EvaluationContext {
    EvaluationContext(const cluster::ClusterView& cluster, Monotonic time)
        : view(cluster),
          now(time),
          ensemble(view.zookeeper ? std::optional(assess(*view.zookeeper, now)) : std::nullopt),
          newest_results(whole_cluster::newest_results(view, now)) {}

    const cluster::ClusterView& view;
    Monotonic now;
    std::optional<Ensemble> ensemble;  ///< nullopt without ZooKeeper
    whole_cluster::NewestResults newest_results;
};

}  // namespace druidwatch::invariants
