#pragma once

#include <span>

#include "analysis/facts.hpp"

// Whether a node is on its way through a restart, or is back. Unlike restarts.hpp, this does not
// ask how the old process has ended, and it knows all kinds of nodes.

namespace druidwatch::analysis {

/// Whether the node does its work now: a member is in the quorum, a master in the latch, and the
/// Brokers know the segments of a Historical.
bool does_its_work(const Facts& facts, const std::string& node);

/// Whether the node has lately stopped or started, and does not do its work yet.
bool is_restarting(const Facts& facts, const std::string& node);

/// Whether the node has been away, and has answered again after `since`.
bool has_returned(const Facts& facts, const std::string& node, Monotonic since);

/// A sentence for each of these nodes that has not returned after `since`, or does not do its work.
/// A pod may return with another name. So a new node stands for one that is not known any more.
std::vector<std::string> still_awaited(const Facts& facts, std::span<const std::string> nodes,
                                       Instant since);

}  // namespace druidwatch::analysis
