#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/cluster_view.hpp"
#include "cluster/discovery/discovery.hpp"

// What Druid itself says about its processes. The agent may watch other ones: not all of them, or
// one that has died.

namespace druidwatch::analysis {

/// The processes that Druid reported last: by their announcements in ZooKeeper or, if no ZooKeeper
/// is configured, by the list of the leading Coordinator. nullptr if neither was ever read.
const cluster::Observation<cluster::Announcements>* last_reported_processes(
    const cluster::ClusterView& view);

/// The same; nullptr if that is not known now.
const cluster::Announcements* reported_processes(const cluster::ClusterView& view, Monotonic now);

/// host:port of each process of a kind, such as "BROKER".
std::vector<std::string> names_of_kind(const cluster::Announcements& reported,
                                       std::string_view kind);

/// The current time by the wall clock, for evidence that has no time of its own.
WallTime wall_time(const cluster::ClusterView& view, Monotonic now);

/// "the name has no address: Name or service not known"
cluster::Evidence evidence_of(const cluster::UnresolvedName& name, WallTime at);

/// For a tier without a known node: proves that none runs, because the name server has no address
/// for any of its names in the file. Empty if that is not so.
cluster::EvidenceList names_without_address(const cluster::ClusterView& view, Tier tier,
                                            Monotonic now);

/// For a role without a known master: proves that none runs, by the name server or by Druid's list
/// of processes. Empty if nothing proves it.
cluster::EvidenceList proof_of_no_master(const cluster::ClusterView& view, cluster::Role role,
                                         Monotonic now);

/// Says why the agent has found no node of this tier, and what to write into the file. `kind` is
/// what a person calls such a node: "Broker".
std::string why_none_is_watched(const cluster::ClusterView& view, Tier tier, std::string_view kind,
                                Monotonic now);

/// Whether a process that is down was removed from the cluster, as in a scale-down or a rolling
/// update: it ended normally, and the configuration does not name it. Nobody misses it. If too few
/// processes of its kind are left, other invariants say so.
template <class Node>
bool has_ended_normally(const cluster::ClusterView& view, const Node& node) {
    return !node.configured && cluster::ended_normally(*view.druid, node) == true;
}

/// Whether a new process may have replaced this one that fails `check`, and the agent has not
/// found it yet. Kubernetes replaces a pod at once. Without ZooKeeper, the agent looks for new
/// processes every 30 s.
template <class T>
bool may_be_replaced(const cluster::ClusterView& view, const cluster::Process& process,
                     const cluster::ObservationHistory<T>& check, Monotonic now) {
    const auto since = check.failing_since();
    return !view.zookeeper && !process.configured && !process.is_pod && since &&
           now < *since + config::Poll{}.processes.interval;
}

}  // namespace druidwatch::analysis
