#pragma once

#include <string>

namespace druidwatch::config {

/// Writes the whole text of docs/configuration.md. The keys come from the same declarations with
/// which the agent reads the file.
std::string configuration_reference();

}  // namespace druidwatch::config
