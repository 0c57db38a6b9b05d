#pragma once

#include "analysis/facts.hpp"
#include "stopping/nodes.hpp"

namespace druidwatch::stopping {

/// Whether the node serves nobody, so that its stop can't do harm. The status `down` is not enough,
/// because a firewall may refuse only the agent. So no other node may show a sign of its life.
bool is_proved_dead(const analysis::Facts& facts, const Details& details, const Node& node);

}  // namespace druidwatch::stopping
