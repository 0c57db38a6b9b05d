#pragma once

#include "cluster/cluster_view.hpp"

// Decides which results of a check are failures of its node, and adds them to the windows.
namespace druidwatch::cluster {

/// nullopt if the reason is the agent's login or rights, or if the node is only busy.
std::optional<Failure> fault_of_node(const Failure& failure);

/// Some answers are failures, too. For example, a Broker answers that it is not ready.
std::optional<Failure> fault_in_answer(const CheckInfo& check, bool answer);
std::optional<Failure> fault_in_answer(const CheckInfo&, const auto&) { return {}; }

/// Whether the member has stopped answering the pings of its held session in the last seconds.
bool has_just_paused(const ZooKeeperMember& member, Monotonic now);

/// Whether this request has timed out while the member went on committing writes. With slow disks,
/// a new session takes longer than the agent waits, but Druid's writes succeed.
bool is_only_slow(const ZooKeeperMember& member, const Observation<NewSession>& seen);
bool is_only_slow(const auto&, const auto&) { return false; }

/// Why this standby gets no changes from the primary now; nullopt if it gets them.
std::optional<Failure> fault_of_replication(const MetadataView& store, const DatabaseNode& node,
                                            Monotonic now);

/// Call it for a check with a `Signal`, after the view has the observation.
template <class Node, class T>
void record_outcome(ClusterView& view, const Node& node, const Check<Node, T>& check,
                    const Observation<T>& seen) {
    const auto now = seen.answered.mono;
    const auto add = [&](Signal signal, const std::optional<Failure>& failure) {
        if (auto* window = view.recent_failures.window_for_result(check.tier, node.node, signal,
                                                                  failure.has_value()))
            window->add_request(seen.asked.mono, seen.answered, failure ? &*failure : nullptr,
                                check.of(node)->stale_after());
    };
    const auto fault =
        seen.answer ? fault_in_answer(check, *seen.answer) : fault_of_node(seen.answer.error());
    add(check.signal, is_only_slow(node, seen) ? std::nullopt : fault);
    if constexpr (std::same_as<Node, DatabaseNode>) {
        if (seen.answer) {
            add(Signal::replication, fault_of_replication(*view.metadata, node, now));
        } else if (seen.answer.error().reason == Reason::timed_out) {
            // The probe waits for the old statement before it sends the next one. So no late answer
            // shows how long a database has paused.
            view.recent_failures.window_for_result(check.tier, node.node, check.signal, true)
                ->extend_failure();
        }
    }
}

}  // namespace druidwatch::cluster
