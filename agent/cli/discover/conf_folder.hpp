#pragma once

#include <filesystem>

#include "cli/discover/found.hpp"
#include "config/values.hpp"

namespace druidwatch::cli::discovering {

/// What a common.runtime.properties says. It has no password.
struct ConfFile {
    std::string path;
    cluster::DruidProperties properties;
    std::vector<Obstacle> obstacles;
};

/// Whether the file names no ZooKeeper, or that of Druid's examples. Then Druid may get the real
/// address from elsewhere, so a refusal at this address is no outage.
inline bool has_default_zookeeper(const ConfFile& file) {
    return file.properties.zookeeper == "localhost" && file.properties.discovery == "curator";
}

/// Reads a file of properties, or the common.runtime.properties below a folder. Druid's `conf` has
/// one for each example set-up. Those that still name localhost and Derby count only if there is no
/// other.
config::Parsed<ConfFile> read_conf(const std::filesystem::path& path);

}  // namespace druidwatch::cli::discovering
