#pragma once

#include "analysis/facts.hpp"

namespace druidwatch::watch {

/// Compares the processes, data sources and supervisors of the view with its `LastSeen`. Updates
/// that, and adds what differs to the `ChangeLog`. `facts` must be those of `view`.
void follow_changes(cluster::ClusterView& view, const analysis::Facts& facts, Instant now);

}  // namespace druidwatch::watch
