#pragma once

#include "cli/arguments/options.hpp"
#include "cli/startup.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::cli {

/// Asks every question at least once. Goes on asking while something is unclear, until the time
/// limit.
watch::SnapshotPtr look_once(const Startup& startup, const Options& options);

/// The same, but it ends as soon as `is_enough` says so.
watch::SnapshotPtr look_once(const Startup& startup, const Options& options,
                             bool (*is_enough)(const watch::Snapshot&));

}  // namespace druidwatch::cli
