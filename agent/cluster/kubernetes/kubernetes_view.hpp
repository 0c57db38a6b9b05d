#pragma once

#include <map>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "base/endpoint.hpp"
#include "base/tier.hpp"
#include "cluster/druid/process.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"

namespace druidwatch::cluster {

enum class PodState {
    ready,
    starting,  ///< it is new, has never been ready, and has not crashed
    ending,    ///< it was deleted, as in a rolling update or a scale-down
    failing,   ///< it is not ready for any other reason
};
BOOST_DESCRIBE_ENUM(PodState, ready, starting, ending, failing)

/// A pod of ZooKeeper, of the metadata store or of Druid.
struct Pod {
    std::string name;
    Tier tier{};  ///< that of its node. MiddleManagers and Indexers are no nodes, and have
                  ///< `overlord`
    std::vector<Role> roles{};  ///< of a master, by its labels
    std::string address{};      ///< empty while it has none
    std::uint16_t port = 0;
    bool uses_tls = false;
    std::string worker{};  ///< the node of Kubernetes on which it runs
    PodState state = PodState::ready;
    std::string status{};  ///< for a person: "is not ready (CrashLoopBackOff, 3 restarts)"
    std::vector<Announcement> announced{};  ///< in its annotations, by Druid without ZooKeeper
    bool is_port_guessed = false;           ///< no probe and no port of its container names `port`

    /// Its label. Unlike its address, that of a StatefulSet's pod stays after a restart.
    std::string node() const { return to_string(Endpoint{name, port}); }
    /// Where the agent asks it.
    std::string host() const {
        return address.empty() ? name + std::string(pod_without_address) : address;
    }
    bool starts_or_ends() const { return state == PodState::starting || state == PodState::ending; }
    /// Whether this is its address, or a name that Kubernetes gives it.
    bool is_at(std::string_view other_host) const;
    bool operator==(const Pod&) const = default;
};
BOOST_DESCRIBE_STRUCT(Pod, (),
                      (name, tier, roles, address, port, uses_tls, worker, state, status, announced,
                       is_port_guessed))

/// The ConfigMap in which the masters elect the leader of a role, if Druid has no ZooKeeper.
struct Lock {
    Role role{};
    std::string holder{};  ///< a URL; empty if there is no lock, or if it can't be read
    std::string error{};
    bool operator==(const Lock&) const = default;
};
BOOST_DESCRIBE_STRUCT(Lock, (), (role, holder, error))

/// What the API server says about a cluster. While it does not answer, the last pods stay.
struct KubernetesView {
    std::vector<Pod> pods{};  ///< ordered by name
    std::vector<Lock> locks{};
    std::string pod_namespace{};  ///< of the sections that name no other one
    bool was_listed = false;
    std::string error{};  ///< why the pods are not up to date; else empty
    std::map<Tier, std::string> other_namespaces{};  ///< Druid's has the key `master`
    std::vector<Pod> pods_without_role{};            ///< they have Druid's label, but no known role

    /// The label of what concerns the API server.
    static inline const std::string node = "kubernetes";

    bool is_current() const { return was_listed && error.empty(); }
    const std::string& namespace_of(Tier tier) const {
        return other_namespaces.contains(tier) ? other_namespaces.at(tier) : pod_namespace;
    }
    /// Whether Druid means this pod by this host and port.
    bool leads_to(const Pod& pod, const Endpoint& endpoint) const;
    /// nullptr if the node with this label is no pod.
    const Pod* pod_of(std::string_view label) const;
    bool operator==(const KubernetesView&) const = default;
};
BOOST_DESCRIBE_STRUCT(KubernetesView, (),
                      (pods, locks, pod_namespace, was_listed, error, other_namespaces,
                       pods_without_role))

}  // namespace druidwatch::cluster
