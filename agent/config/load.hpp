#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/config.hpp"
#include "config/error.hpp"
#include "config/yaml/document.hpp"

namespace druidwatch::config {

/// A configuration and the YAML text from which it was read. Messages about it name a place in that
/// text.
struct ConfigFile {
    std::string name;
    Config config;
    Value document;
};

/// Reads the configuration in `text`. Returns it, or every error in the order of the file. Relative
/// paths start at the folder of `file_name`. Opens no file, but looks where a database's
/// certificates are.
std::expected<Config, std::vector<ConfigError>> parse_config(std::string_view text,
                                                             std::string file_name);

/// Reads a configuration that another release may have written. Adds to `problems` what this
/// release does not know or refuses: those keys are left out or have their defaults. Returns
/// nothing if `text` has no cluster.
std::optional<Config> parse_leniently(std::string_view text, Problems& problems);

std::expected<ConfigFile, std::vector<ConfigError>> load_config_file(const std::string& path);

/// Writes the configuration as YAML, with all defaults. The text has the paths of secret files, but
/// never a secret. `parse_config` reads the same configuration from it.
std::string config_as_yaml(const Config& config);

/// What the agent watches if no file is given: a Druid quickstart on this machine.
Config default_config();

}  // namespace druidwatch::config
