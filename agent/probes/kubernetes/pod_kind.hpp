#pragma once

#include "cluster/kubernetes/kubernetes_view.hpp"
#include "probes/kubernetes/fields.hpp"

// Finds out what runs in a pod and at which port, as the usual charts and operators describe it.

namespace druidwatch::probes::kubernetes {

/// Which pods one section of the file wants.
struct WantedPods {
    enum class System { zookeeper, database, druid };
    System system;
    std::string selector{};       ///< empty: those with the labels of a known chart or operator
    std::uint16_t port = 0;       ///< of a database
    std::string pod_namespace{};  ///< empty: that of the section `kubernetes`

    bool operator==(const WantedPods&) const = default;
};

enum class PodKind { unwanted, wanted, druid_without_role };

/// Sets tier, roles and port of a wanted pod.
PodKind read_kind(const Json& object, const WantedPods& wanted, cluster::Pod& pod);

/// For the pod of a task, a name that only the replicas of the task share; else an empty text.
///
///     {"labels":{"druid.k8s.peons":"true"},
///      "annotations":{"task.type":"index_kafka","task.id":"index_kafka_events_8f3a1c_gbdkfnpe"}}
std::string task_group_of(const Json& object);

}  // namespace druidwatch::probes::kubernetes
