#pragma once

#include "cluster/cluster_view.hpp"

namespace druidwatch::analysis {

/// Whether a master has a child in the latch of a role, and which; or why that is not known.
enum class LatchPlace {
    first,         ///< its child is the first: it holds the latch
    waits,         ///< its child is behind another one
    absent,        ///< it has no child there
    unclear,       ///< a child has the URL of no known master: it may be this one's
    another_tree,  ///< ZooKeeper has nothing of Druid below `base_path`
    unreported,    ///< the latch is empty, and no master tells whether it has another path
    unread,        ///< the latch can't be read now
    elsewhere,     ///< no ZooKeeper is configured, maybe because Druid elects without it
};

/// Finds the master's child by the URL in it, which is https if Druid has TLS. The latch alone does
/// not prove who leads: the child of a crashed leader stays until its session times out.
LatchPlace place_in_latch(const cluster::ClusterView& view, cluster::Role role,
                          const cluster::Process& process, Monotonic now);

/// What was read of a role's latch; nullptr if no ZooKeeper is configured.
const cluster::ObservationHistory<cluster::Latch>* latch_of(const cluster::ClusterView& view,
                                                            cluster::Role role);

}  // namespace druidwatch::analysis
