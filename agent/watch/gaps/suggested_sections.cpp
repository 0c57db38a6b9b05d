#include "watch/gaps/suggested_sections.hpp"

#include "base/utf8.hpp"
#include "cluster/metadata/connect_uri.hpp"
#include "config/conninfo.hpp"
#include "config/ensemble.hpp"

namespace druidwatch::watch {
namespace {

std::string yaml_list_of(const auto& items, auto print) {
    std::string text;
    for (const auto& item : items) text += (text.empty() ? "" : ", ") + yaml_text(print(item));
    return '[' + text + ']';
}

}  // namespace

Endpoint as_seen_from_here(Endpoint reported, const std::string& reporter) {
    const auto at = parse_endpoint(reporter);
    if (at && is_loopback(reported.host)) reported.host = at->host;
    return reported;
}

std::optional<config::ZooKeeper> suggested_zookeeper(const cluster::DruidProperties& properties,
                                                     const std::string& reporter) {
    const auto named = config::parse_ensemble(properties.zookeeper);
    if (!named) return {};
    config::ZooKeeper section{
        .base_path = properties.base_path.empty() ? "" : named->chroot + properties.base_path};
    for (const auto& member : named->members)
        section.ensemble.push_back(as_seen_from_here(member, reporter));
    return section;
}

std::optional<config::MetadataStore> suggested_store(const cluster::DruidProperties& properties,
                                                     const std::string& reporter) {
    const auto uri = cluster::parse_connect_uri(properties.connect_uri);
    if (!uri) return {};
    config::MetadataStore section;
    if (uri->driver != cluster::ConnectUri::Driver::postgresql)
        section.kind = config::DatabaseKind::mysql;
    for (const auto& host : uri->hosts) {
        section.nodes.push_back(
            {as_seen_from_here(host, reporter),
             {{"dbname", uri->database}, {"user", std::string(suggested_database_user)}}});
    }
    return section;
}

std::string yaml_text(std::string_view text) {
    std::string scalar;
    for (const char c : text) {
        if (c == '"' || c == '\\') scalar += '\\';
        scalar += static_cast<unsigned char>(c) < ' ' ? '?' : c;
    }
    return '"' + without_control_characters(scalar) + '"';
}

std::string yaml_list(const std::vector<std::string>& texts) {
    return yaml_list_of(texts, std::identity());
}

std::string ensemble_as_yaml(const config::ZooKeeper& section) {
    return yaml_list_of(section.ensemble, [](const Endpoint& member) { return to_string(member); });
}

std::string_view kind_as_yaml(const config::MetadataStore& section) {
    return section.kind == config::DatabaseKind::mysql ? "mysql" : "postgresql";
}

std::string nodes_as_yaml(const config::MetadataStore& section) {
    return yaml_list_of(section.nodes,
                        [](const auto& node) { return config::print_conninfo(node); });
}

}  // namespace druidwatch::watch
