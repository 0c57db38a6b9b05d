#pragma once

#include <optional>
#include <string>

#include "cli/arguments/flags.hpp"

namespace druidwatch::cli {

/// The help text of one command with its flags; without `command`, of all commands.
std::string help_text(std::optional<Command> command = {});

}  // namespace druidwatch::cli
