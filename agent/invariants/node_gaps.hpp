#pragma once

#include "analysis/gap.hpp"
#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// For this time, the agent may find no latches and announcements without an alert.
inline constexpr milliseconds znodes_found_within = 30s;

/// What is missing in the answers of one node.
struct NodeGap {
    cluster::Evidence evidence;
    std::string_view what;  ///< a literal that follows "Not watched: "
    Remedy remedy = Remedy::in_evidence;
    /// The set-up has never allowed it, and no needed verdict depends on it. So it raises no alert.
    bool is_limit_of_setup = false;
};

/// What the nodes do not tell although they answer, and which other nodes they name that are not
/// watched. TargetUnknown and the list of gaps both report these.
std::vector<NodeGap> gaps_of_nodes(const Facts& facts);

}  // namespace druidwatch::invariants
