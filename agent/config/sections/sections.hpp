#pragma once

#include "config/config.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {

// Each of these sections is declared in the source file of its name.

Codec<Global> global_section();
Codec<ZooKeeper> zookeeper_section();
Codec<MetadataStore> metadata_store_section();
Codec<Druid> druid_section();
Codec<Cluster> cluster_section();
Codec<Alerting> alerting_section();
Codec<Storage> storage_section();

/// These and `credentials_section` are declared in login.cpp.
Codec<Tls> tls_section();
/// How the agent reaches `servers`, with the keys that Prometheus's HTTP clients have.
Section<Client> client_keys(const std::string& servers);
Codec<Client> client_section(const std::string& servers);
/// `name_key` is the key with the user's name: `username` or `user`.
Codec<Credentials> credentials_section(std::string name_key);

/// The whole file.
const Codec<Config>& config_codec();

}  // namespace druidwatch::config
