#include "watch/reload/secrets.hpp"

#include "config/secret.hpp"

namespace druidwatch::watch {
namespace {

std::set<std::string> named_in(const config::Config& config) {
    std::set<std::string> paths;
    for (const auto& cluster : config.clusters) paths.merge(secret_files(cluster));
    for (const auto* client :
         {&config.alerting.alertmanagers_client, &config.alerting.peers_client}) {
        paths.merge(secret_files(*client));
    }
    if (config.alerting.heartbeat) paths.merge(secret_files(*config.alerting.heartbeat));
    for (const auto& webhook : config.alerting.webhooks) {
        paths.insert(webhook.url_file);
        paths.merge(secret_files(webhook.client));
    }
    paths.erase("");
    return paths;
}

}  // namespace

std::expected<ReadSecrets, std::vector<SecretError>> read_secrets(const config::Config& config) {
    ReadSecrets read;
    std::vector<SecretError> errors;
    for (const auto& path : named_in(config)) {
        auto found = config::read_secret(path);
        if (!found) {
            errors.push_back({path, std::move(found.error())});
            continue;
        }
        if (found->warning) read.warnings.push_back({path, *found->warning});
        read.values.emplace(path, std::move(found->value));
    }
    if (!errors.empty()) return std::unexpected(std::move(errors));
    return read;
}

std::set<std::string> secret_files(const config::Cluster& cluster) {
    std::set<std::string> paths;
    if (cluster.zookeeper && cluster.zookeeper->digest) {
        paths.insert(cluster.zookeeper->digest->password_file);
    }
    if (const auto& store = cluster.metadata_store) {
        paths.insert(store->password_file);
        if (store->failover_manager) paths.merge(secret_files(store->failover_manager->client));
    }
    if (cluster.druid) paths.merge(secret_files(cluster.druid->client));
    return paths;
}

std::set<std::string> secret_files(const config::Client& client) {
    std::set<std::string> paths;
    if (client.basic_auth) paths.insert(client.basic_auth->password_file);
    if (client.authorization) paths.insert(client.authorization->credentials_file);
    if (client.oauth2)
        paths.insert({client.oauth2->client_secret_file, client.oauth2->proxy.password_file});
    if (client.sigv4)
        paths.insert({client.sigv4->secret_key_file, client.sigv4->session_token_file});
    for (const auto& [name, header] : client.http_headers)
        paths.insert(header.files.begin(), header.files.end());
    paths.insert(client.proxy.password_file);
    paths.erase("");
    return paths;
}

std::set<std::string> secret_files(const config::Heartbeat& heartbeat) {
    auto paths = secret_files(heartbeat.client);
    paths.insert(heartbeat.url_file);
    return paths;
}

std::string secret(const Secrets& secrets, const std::string& path) {
    const auto found = secrets.find(path);
    return found == secrets.end() ? std::string{} : found->second;
}

}  // namespace druidwatch::watch
