#pragma once

#include "invariants/verdict.hpp"

// The rules about `druid.queries`. Each verdict has the name of its query in the place of a node.

namespace druidwatch::invariants::named_queries {

/// A critical query that Druid has once answered fails at all Brokers.
Verdicts critical_fail(const Facts& facts);
/// Each other failure: of another query, at some Brokers, or now and then.
Verdicts others_fail(const Facts& facts);
/// A query checks nothing, because of the file or the agent's rights.
Verdicts refused(const Facts& facts);

}  // namespace druidwatch::invariants::named_queries
