#pragma once

#include "cluster/discovery/announced_names.hpp"
#include "cluster/discovery/node_list.hpp"
#include "cluster/discovery/planned_absences.hpp"

namespace druidwatch::cluster {

/// How long a node that only announcements name stays in the view at least after its announcement
/// has gone, if it does not answer and nothing replaces it. A node that was removed for good must
/// not stay for ever.
inline constexpr milliseconds forgotten_after = 10min;

/// How long a master keeps a role that it announced and does not announce any more. A combined
/// master that shuts down removes its announcements one after the other, while another master takes
/// over. If it lost the role at once, the agent would not see this failover.
inline constexpr milliseconds role_forgotten_after = 1min;

/// If the checks to a node time out, or its name can't be looked up, the node or the name server
/// may only be slow. The agent waits for so long before it decides which addresses lead to the same
/// process.
inline constexpr milliseconds slow_for = 10s;

/// The process behind an announcement. Its URL uses TLS if `tls` is true or if only the TLS port is
/// open. nullopt if no port is open.
std::optional<Process> process_of(const Announcement& announced, bool tls);

/// Whether the process calls its host localhost and runs on another host than the agent.
/// `reported_by` is the node that reported it: if that is on another host, so is the process.
bool is_localhost_elsewhere(const Announcement& announced, std::string_view told_by);

/// Whether a node that is not announced any more ended normally, as in a scale-down or a rolling
/// update: it removed its announcement itself, and then stopped answering. If it crashes, its
/// announcement stays until the end of ZooKeeper's session timeout; with Kubernetes' discovery, as
/// long as its pod. nullopt if that is not known: DNS also drops the address of a pod that crashed.
std::optional<bool> ended_normally(const DruidView& view, const Process& node,
                                   std::optional<Monotonic> failing, Epoch last_process);
template <class Node>
std::optional<bool> ended_normally(const DruidView& view, const Node& node) {
    const auto* check = liveness_checks(node).front();
    if (node.is_remembered && !check->last_answer()) return node.had_ended_normally;
    return ended_normally(view, node, failing_since(node) ? check->answered_until() : std::nullopt,
                          check->timeline().of_last_process());
}

/// Whether a process does what a node did that is gone. Routers choose Brokers by their service.
bool does_the_same(const ListedNode& one, const ListedNode& gone);

/// Whether a process stopped answering less than five minutes ago. Kubernetes may have replaced it,
/// or does so soon.
bool is_any_missing(const DruidView& view, Monotonic now);

/// Compares the announced processes with the nodes of the view. Returns the processes that are new,
/// the masters whose roles have changed, and the nodes to forget. Call `learn_names` before. If
/// `tls` is true, nodes that only announcements name are asked over TLS.
///
/// A configured address may answer although no announced process has its name. There are two
/// possible reasons. First, it may lead to processes that the agent can also ask by their announced
/// names. An example is a Service of Kubernetes. Then it is no node of its own. Second, it may be
/// the only way to a process, for example if Druid runs in containers and the agent does not. To
/// find out, the agent asks the announced processes by their announced names (`Process::on_trial`).
/// If they answer, the first reason is the right one, otherwise the second.
NodeChanges find_changes(const DruidView& view, const Announcements& announced,
                         const SameHost& same_host, bool tls, Monotonic now,
                         const PlannedAbsences& planned = {});

/// Finds the discovered nodes that are not announced, and whose loss the operator has accepted.
NodeChanges find_accepted(const DruidView& view, const PlannedAbsences& planned, Monotonic now);

/// Finds configured addresses that lead to the same process as another configured address.
NodeChanges find_doubles(const DruidView& view, const SameHost& same_host);

}  // namespace druidwatch::cluster
