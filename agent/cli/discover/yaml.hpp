#pragma once

#include <expected>
#include <string>

#include "cli/discover/draft.hpp"
#include "config/error.hpp"

namespace druidwatch::cli::discovering {

/// Writes the draft as a configuration with comments. It never has a password.
std::string yaml_of(const Found& found, const Draft& draft);

/// What the agent reads from that text, with the login of the search.
std::expected<config::Config, std::vector<config::ConfigError>> config_of(const Found& found,
                                                                          const Draft& draft);

/// The configuration of a command that gets an address instead of a file; nullopt if there is no
/// way to Druid. It keeps the nodes that do not answer, because they may have a fault.
std::optional<config::Config> config_for_first_look(const Found& found,
                                                    const std::string& cluster_name);

}  // namespace druidwatch::cli::discovering
