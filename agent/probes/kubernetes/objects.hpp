#pragma once

#include <optional>

#include "probes/kubernetes/pod_kind.hpp"

namespace druidwatch::probes::kubernetes {

/// What the agent keeps of a pod. The whole object has about 10 KB.
struct PodObject {
    cluster::Pod pod;
    std::string installation{};        ///< the release of Helm, or the operator's object
    std::string druid_cluster{};       ///< druid.discovery.k8s.clusterIdentifier
    WallTime limit = WallTime::max();  ///< until when it may start or end
    bool is_ready = false;
    PodKind kind = PodKind::wanted;

    /// A pod that starts or ends for too long is failing.
    cluster::Pod at(WallTime now) const;
};

/// Reads a pod. Returns nullopt if it is not wanted, or has finished for good.
///
///     {"metadata":{"name":"broker-0","labels":{"app":"druid","component":"broker"}},
///      "spec":{"nodeName":"n2","containers":[{"ports":[{"containerPort":8082}]}]},
///      "status":{"podIP":"10.244.1.7","conditions":[{"type":"Ready","status":"True"}]}}
std::optional<PodObject> parse_pod(const boost::json::value& object, const WantedPods& wanted);

/// Any pod of a namespace. Its tier and its port have no meaning.
struct ListedPod : cluster::Pod {
    std::string pod_namespace{};
    bool has_own_address = true;                 ///< false with `hostNetwork`
    std::optional<WantedPods::System> system{};  ///< if its labels show ZooKeeper or a database
    std::string task_group{};                    ///< empty unless it is a task of Druid
};

/// Returns nullopt if the pod has finished for good.
std::optional<ListedPod> parse_any_pod(const boost::json::value& object);

/// "was evicted (...)" if the kubelet has ended the pod; else an empty text. A drain is also called
/// an eviction, but it deletes the pod normally.
///
///     {"status":{"phase":"Failed","reason":"Evicted","message":"The node was low on resource:
///     ..."}}
std::string eviction_of(const boost::json::value& object);

/// Reads who holds the lock in a ConfigMap; empty if nobody does. An annotation has this text:
///
///     {"holderIdentity":"http://10.244.1.7:8081","leaseDurationSeconds":60}
std::string parse_lock_holder(const boost::json::value& object);

}  // namespace druidwatch::probes::kubernetes
