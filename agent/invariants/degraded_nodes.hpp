#pragma once

#include "invariants/verdict.hpp"

// The rules about a process of Druid that answers all checks, and still serves its users badly.
// Only a node under suspicion has a verdict, because a cluster may have a thousand Historicals.

namespace druidwatch::invariants {

/// NodeSlow of the Historicals, the Brokers or the Routers.
Verdicts slow_nodes(const Facts& facts, Tier tier);

/// NewConnectionsFail of these, or of the masters.
Verdicts processes_without_new_connections(const Facts& facts, Tier tier);

}  // namespace druidwatch::invariants
