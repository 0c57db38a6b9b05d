#pragma once

#include <expected>
#include <string>
#include <vector>

#include "config/load.hpp"

namespace druidwatch::cli {

/// Says what a configuration watches, one line per cluster, and when it sends no alerts, for a
/// person who has just written it.
std::string summary_of(const config::Config& config, WallTime now);

/// Reads the configuration file and checks it against the catalog: the alerts that it overrides
/// must exist.
std::expected<config::ConfigFile, std::vector<config::ConfigError>> load_checked(
    const std::string& path);

/// Writes each error as one line, in the order of the file.
std::vector<std::string> lines_of(std::vector<config::ConfigError> errors);

struct ConfigCheck {
    bool ok = false;
    std::string text;  ///< one line per error, or the summary
};

/// Reads the configuration file and tries out everything that the agent needs from it, but asks no
/// server. `ok` is true only if the agent would start and could do everything that the file says.
/// An empty `path` stands for the default configuration. `web_path` is the web configuration file,
/// if there is one.
ConfigCheck check_config(const std::string& path, const std::string& web_path = {});

/// Checks only the text of the configuration, for a place that lacks its secrets.
ConfigCheck check_syntax(const std::string& path);

}  // namespace druidwatch::cli
