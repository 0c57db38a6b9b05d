#pragma once

#include "watch/snapshot.hpp"

namespace druidwatch::cli {

/// Whether a command may stop waiting. Some verdicts need a second answer, so it goes on for a
/// while after all was asked.
bool nothing_is_unclear(const watch::Snapshot& snapshot);

}  // namespace druidwatch::cli
