#pragma once

#include "watch/snapshot.hpp"

namespace druidwatch::cli {

/// Whether all parts of the cluster were asked, and none is unknown.
bool are_parts_known(const watch::ClusterSnapshot& cluster, Monotonic now);

/// Whether a command may stop waiting. Some verdicts need a second answer, so it goes on for a
/// while after all was asked.
bool nothing_is_unclear(const watch::Snapshot& snapshot);

}  // namespace druidwatch::cli
