#pragma once

#include <expected>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "config/yaml/document.hpp"

namespace druidwatch::config {

/// Reads a file in the format of Prometheus's HTTP clients. Returns its content, or every error in
/// it. Relative paths in the file start at its folder.
///
///     basic_auth:
///       username: druidwatch
///       password_file: password
std::expected<Client, std::vector<ConfigError>> load_http_client(const std::string& path);

/// Writes the keys that differ from those of `defaults`; empty if there are none.
std::string client_as_yaml(const Client& client, const Client& defaults);

/// Finds keys that have no effect where they stand. They are warnings and not errors, because
/// released versions have accepted them.
std::vector<ConfigError> unused_http_keys(const std::string& file, const Value& document);

}  // namespace druidwatch::config
