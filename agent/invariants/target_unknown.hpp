#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// The row TargetUnknown of the agent tier. It is violated for a node that refuses a check, if a
/// person can change that; the text says how. It is also violated for a node that only a peer
/// reaches, and for a silent node that may be up or down.
Verdicts target_unknown(const Facts& facts);

}  // namespace druidwatch::invariants
