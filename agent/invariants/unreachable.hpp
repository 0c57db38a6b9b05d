#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// The row Unreachable of the catalog's cluster tier.
Verdict unreachable(const Facts& facts);

/// When a node of the cluster last answered any check; a refusal counts, too. Nodes that are
/// silent now are left out. If a violation began after this time, perhaps only the network between
/// the agent and the cluster is broken.
std::optional<Monotonic> last_heard(const Facts& facts);

}  // namespace druidwatch::invariants
