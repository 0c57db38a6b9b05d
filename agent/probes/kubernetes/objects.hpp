#pragma once

#include <optional>
#include <span>

#include <boost/json/value.hpp>

#include "cluster/kubernetes/kubernetes_view.hpp"

namespace druidwatch::probes::kubernetes {

/// The text at a JSON pointer, such as "/metadata/name"; empty if there is none.
std::string_view text_at(const boost::json::value& object, std::string_view pointer);
std::span<const boost::json::value> items_at(const boost::json::value& object,
                                             std::string_view pointer);

/// Which pods one section of the file wants.
struct WantedPods {
    enum class System { zookeeper, database, druid };
    System system;
    std::string selector{};  ///< empty: those with the labels of a known chart or operator
    std::uint16_t port = 0;  ///< of a database
};

/// What the agent keeps of a pod. The whole object has about 10 KB.
struct PodObject {
    cluster::Pod pod;
    std::string installation{};        ///< the release of Helm, or the operator's object
    std::string druid_cluster{};       ///< druid.discovery.k8s.clusterIdentifier
    WallTime limit = WallTime::max();  ///< until when it may start or end
    bool is_ready = false;

    /// A pod that starts or ends for too long is failing.
    cluster::Pod at(WallTime now) const;
};

/// Reads a pod. Returns nullopt if it is not wanted, or has finished for good.
///
///     {"metadata":{"name":"broker-0","labels":{"app":"druid","component":"broker"}},
///      "spec":{"nodeName":"n2","containers":[{"ports":[{"containerPort":8082}]}]},
///      "status":{"podIP":"10.244.1.7","conditions":[{"type":"Ready","status":"True"}]}}
std::optional<PodObject> parse_pod(const boost::json::value& object, const WantedPods& wanted);

/// Reads who holds the lock in a ConfigMap; empty if nobody does. An annotation has this text:
///
///     {"holderIdentity":"http://10.244.1.7:8081","leaseDurationSeconds":60}
std::string parse_lock_holder(const boost::json::value& object);

}  // namespace druidwatch::probes::kubernetes
