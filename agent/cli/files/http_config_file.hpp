#pragma once

#include <expected>
#include <string>

#include "config/config.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::cli {

/// The file of --http.config.file, with its secrets.
struct HttpConfigFile {
    config::Client client{};  ///< its paths are absolute
    watch::Secrets secrets{};
};

/// `path` may be empty. The error is one line for a person.
std::expected<HttpConfigFile, std::string> read_http_config_file(const std::string& path);

}  // namespace druidwatch::cli
