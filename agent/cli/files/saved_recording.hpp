#pragma once

#include <expected>
#include <string>

#include "cli/arguments/options.hpp"
#include "recording/past.hpp"

namespace druidwatch::cli {

/// The part of a running agent's recording that is asked for: `options.from` to `options.to`. By
/// default, that is the last hour.
recording::Stretch stretch_of(const Options& options, WallTime now);

/// Asks the agent at `options.url` for this part of its recording, and saves it in `file`. The
/// error is a line for a person.
std::expected<void, std::string> save_recording(const Options& options,
                                                const recording::Stretch& stretch,
                                                const std::string& file);

}  // namespace druidwatch::cli
