#pragma once

#include <string>

#include "cli/discover/found.hpp"

namespace druidwatch::cli::discovering {

/// Writes a configuration with comments that the agent can load. It never has a password.
std::string yaml_of(const Found& found, const std::string& cluster_name);

/// The part of that configuration that works before a person has completed it; nullopt if it has no
/// way to Druid.
std::optional<config::Config> config_of(const Found& found, const std::string& cluster_name);

}  // namespace druidwatch::cli::discovering
