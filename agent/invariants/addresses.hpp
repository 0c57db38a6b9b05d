#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// Violated if Druid's processes announce themselves as localhost, so that others cannot reach
/// them.
Verdict host_is_localhost(const cluster::ClusterView& view, Monotonic now);

/// One verdict for each configured address that is no node of its own. Violated if it leads to
/// other nodes.
Verdicts address_of_others(const cluster::ClusterView& view, Monotonic now);

/// The master of this role at whose address the leader and a standby may answer in turns, as behind
/// a proxy. Its answers then prove no fault of the role. nullptr if there is no such master.
const cluster::Master* master_with_mixed_answers(const cluster::ClusterView& view,
                                                 cluster::Role role, Monotonic now);

}  // namespace druidwatch::invariants
