#pragma once

#include "cluster/cluster_view.hpp"

namespace druidwatch::cluster {

/// What the last run of the agent knew about missing spares and lost segments. It is an input, so
/// that a replay has it, too. Its times are those of this run.
struct KnownSpares {
    DataMemory data{};
    Restarts restarts{};
    /// The names of watched processes that ZooKeeper has had, as in `announced_once`.
    std::vector<std::string> announced{};
    bool had_workers = false;
};
BOOST_DESCRIBE_STRUCT(Restart, (), (ended, in_a_row, is_awaited))
BOOST_DESCRIBE_STRUCT(KnownSpares, (), (data, restarts, announced, had_workers))

KnownSpares known_spares(const ClusterView& view);

/// Call it before the first answer.
void restore(ClusterView& view, const KnownSpares& known);

/// Forgets the ended announcements of processes that the agent does not watch, or no longer. On
/// Kubernetes, each new pod and each task has a new address.
void forget_unwatched_names(ClusterView& view);

/// Stops expecting what is missing now, and has no time of its own: workers, the pods of Routers,
/// and the old announcement of a process that answers.
void accept_missing_spares(ClusterView& view, Monotonic now);

}  // namespace druidwatch::cluster
