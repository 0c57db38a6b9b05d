#pragma once

#include <map>

#include "probes/kubernetes/objects.hpp"

namespace druidwatch::probes::kubernetes {

/// Keeps the pods of one section of the file.
class PodStore {
  public:
    /// How long a pod stays after it is gone. A StatefulSet makes it again in this time, and the
    /// node keeps its past.
    static constexpr seconds gone_pod_stays{30};

    explicit PodStore(WantedPods wanted) : wanted_(std::move(wanted)) {}
    const WantedPods& wanted() const { return wanted_; }

    /// `object` is nullptr if the pod is gone. Returns whether it is one of the wanted pods.
    bool take(const std::string& name, const boost::json::value* object, Monotonic now);

    /// Call it when a list is whole. Pods of two installations would look like one cluster with two
    /// leaders. So the store stays with the installation that it has found first, and gives an
    /// error if it finds several at once.
    void add_to(cluster::KubernetesView& view, Instant now);

    /// druid.discovery.k8s.clusterIdentifier of these pods; empty if Druid uses ZooKeeper.
    const std::string& druid_cluster() const { return druid_cluster_; }

  private:
    struct Entry {
        PodObject object;
        std::optional<Monotonic> gone_at{};
        /// An eviction is a crash. It counts until a new pod of this name is ready.
        std::string eviction{};
    };

    WantedPods wanted_;
    std::map<std::string, Entry> pods_;
    std::string installation_;
    std::string druid_cluster_;
};

}  // namespace druidwatch::probes::kubernetes
