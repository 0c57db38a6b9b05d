#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/arguments/options.hpp"
#include "cli/config_check/service_unit.hpp"
#include "config/load.hpp"

namespace druidwatch::cli {

/// Whether a person uses the configuration file that the packaged service reads. Then a command
/// must see what the service sees. A container can have the same file, but no systemd.
bool is_for_service(const std::string& path);

/// Finds files that the packaged service needs, but can't read: its user has no access to them, or
/// they are in a folder that the service does not see. These are the configuration file `name` and
/// the files that it names; `text` is its content. Files that do not exist are left out.
///
/// Only root can find them. The process becomes that user for a moment, so no other thread may run.
std::vector<config::ConfigError> files_hidden_from_service(const std::string& name,
                                                           const config::Value& text,
                                                           const ServiceUnit& unit);

/// Returns a warning if the packaged service may not write to `storage.path`.
std::optional<config::ConfigError> storage_outside_service(const config::ConfigFile& file,
                                                           const ServiceUnit& unit);

/// Returns an error for each variable that the configuration names as `env:NAME`, and that this
/// process has, but not the packaged service: the service can't start without it.
std::vector<config::ConfigError> variables_only_in_shell(
    const config::ConfigFile& file, const std::map<std::string, std::string>& variables);

/// Reads the flags with which systemd starts the packaged service. `path` is its configuration
/// file, and ARGS among its variables has the other flags. If one is wrong, returns a line that
/// says so.
std::expected<Options, std::string> parse_flags_of_service(
    const std::string& path, const std::map<std::string, std::string>& variables);

}  // namespace druidwatch::cli
