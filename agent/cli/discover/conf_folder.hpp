#pragma once

#include <filesystem>

#include "cli/discover/found.hpp"
#include "config/values.hpp"

namespace druidwatch::cli::discovering {

/// What a common.runtime.properties says. It has no password.
struct ConfFile {
    std::string path;
    cluster::DruidProperties properties;
    std::vector<Gap> gaps;
};

/// Reads a file of properties, or the common.runtime.properties below a folder. Druid's `conf` has
/// one for each example set-up. Those that still name localhost and Derby count only if there is no
/// other.
config::Parsed<ConfFile> read_conf(const std::filesystem::path& path);

}  // namespace druidwatch::cli::discovering
