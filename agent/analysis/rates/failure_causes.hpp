#pragma once

#include <set>

#include "analysis/facts.hpp"

// Whose fault the failures in a window are: that of the node, of a node that it needs, or of the
// agent's own network.
namespace druidwatch::analysis {

/// Shares are compared over this time.
inline constexpr milliseconds recent_span = 2min;

/// Whether a peer has reached the node all the time, while this agent's requests got no answer.
bool is_lost_only_here(const Facts& facts, Tier tier, const std::string& node);

/// Whether the Brokers fail often enough to be why requests through an entry point fail.
bool do_brokers_explain(const Facts& facts, const std::string& entry_point,
                        const cluster::OutcomeWindow& window);

/// Whether the failures in this window of the node are probably not its own. `just_down` has
/// the tiers that have had an outage in the last seconds.
bool has_other_cause(const Facts& facts, Tier tier, const std::string& node, cluster::Signal signal,
                     const std::set<Tier>& just_down);

}  // namespace druidwatch::analysis
