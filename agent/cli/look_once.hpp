#pragma once

#include "cli/arguments/options.hpp"
#include "cli/startup.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::cli {

/// Asks every question at least once. Goes on asking while something is unclear, until the time
/// limit.
watch::SnapshotPtr look_once(const Startup& startup, const Options& options);

}  // namespace druidwatch::cli
