#pragma once

#include "config/config.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {

// Each of these sections is declared in the source file of its name.

Codec<Global> global_section();
Codec<ZooKeeper> zookeeper_section();
Codec<MetadataStore> metadata_store_section();
Codec<Druid> druid_section();
Key<Druid> data_sources_key();
Codec<std::vector<NamedQuery>> named_queries();
Codec<Cluster> cluster_section();
Codec<Alerting> alerting_section();
Codec<Storage> storage_section();

/// In http.cpp: how the agent reaches an HTTP server, with the keys of Prometheus's HTTP clients.
Section<Client> client_keys();

/// This and `credentials_section` are declared in login.cpp.
Codec<Tls> tls_section();
/// `name_key` is the key with the user's name: `username` or `user`.
Codec<Credentials> credentials_section(std::string name_key);

Codec<Kubernetes> kubernetes_section();

/// In kubernetes.cpp: adds a problem for each of these keys, which name single nodes.
void refuse_beside_pods(std::initializer_list<std::string_view> keys, const Value& map,
                        Problems& problems);

template <class Section>
Key<Section> selector_key() {
    return key(
        "selector", &Section::selector, one_line(),
        "For `discovery: kubernetes`: the labels of the pods, as for `kubectl --selector`. Without "
        "this key, the agent looks for the labels of the usual charts and operators.");
}

template <class Section>
Key<Section> namespace_key() {
    return key("namespace", &Section::pod_namespace, one_line(),
               "For `discovery: kubernetes`: the namespace of these pods, if it differs from "
               "`kubernetes.namespace`.");
}

/// The whole file.
const Codec<Config>& config_codec();

}  // namespace druidwatch::config
