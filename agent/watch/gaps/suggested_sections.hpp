#pragma once

#include "cluster/druid/properties.hpp"
#include "config/config.hpp"

// The sections of the agent's configuration that follow from the properties of a Druid process.
// Remedies and `discover` suggest the same ones. `reporter` is host:port of that process.
namespace druidwatch::watch {

inline constexpr std::string_view suggested_database_user = "druidwatch";
inline constexpr std::string_view suggested_password_file = "/etc/druidwatch/metadata.password";

/// Replaces localhost by the host of `reporter`: what a process calls localhost is its own host.
Endpoint as_seen_from_here(Endpoint reported, const std::string& reporter);

/// nullopt if druid.zk.service.host can't be read. `base_path` is empty if Druid does not tell it.
std::optional<config::ZooKeeper> suggested_zookeeper(const cluster::DruidProperties& properties,
                                                     const std::string& reporter);
/// nullopt if the store is neither PostgreSQL nor MySQL, or if its address can't be read.
std::optional<config::MetadataStore> suggested_store(const cluster::DruidProperties& properties,
                                                     const std::string& reporter);

// Values for one line of YAML. A text from a server can't end the value or the line.

std::string yaml_text(std::string_view text);
std::string yaml_list(const std::vector<std::string>& texts);
std::string ensemble_as_yaml(const config::ZooKeeper& section);
std::string_view kind_as_yaml(const config::MetadataStore& section);
std::string nodes_as_yaml(const config::MetadataStore& section);

}  // namespace druidwatch::watch
