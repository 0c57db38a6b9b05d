#include "probes/kubernetes/api_access.hpp"

#include <cstdlib>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>
#include <openssl/evp.h>

#include "base/answer_text.hpp"
#include "base/text.hpp"
#include "config/read_file.hpp"
#include "config/yaml/codecs.hpp"

namespace druidwatch::probes::kubernetes {

namespace {

using config::Value;
using Access = std::expected<ApiAccess, std::string>;

std::string environment(const char* name) {
    const auto* value = std::getenv(name);
    return value ? value : "";
}

std::expected<std::string, std::string> read_text(const std::string& path) {
    const auto text = config::read_file(path, config::max_text_bytes);
    if (!text) return std::unexpected(fmt::format("{}: {}", path, std::strerror(text.error())));
    return *text;
}

Access with_token_file(ApiAccess access, const std::string& path) {
    const auto token = read_text(path);
    if (!token) return std::unexpected(token.error());
    access.credentials.authorization = fmt::format("Bearer {}", trimmed(*token));
    return access;
}

Access by_service_account(const std::string& host) {
    const std::string folder = "/var/run/secrets/kubernetes.io/serviceaccount/";
    const auto port =
        to_integer<std::uint16_t>(environment("KUBERNETES_SERVICE_PORT")).value_or(443);
    return with_token_file({"https://" + to_string(Endpoint{host, port}),
                            std::string(trimmed(read_text(folder + "namespace").value_or(""))),
                            {.tls = {.ca_file = folder + "ca.crt"}}},
                           folder + "token");
}

std::string setting(const Value* map, std::string_view key) {
    const auto* value = map ? map->find(key) : nullptr;
    return value ? value->text : "";
}

bool is_set(const Value* map, std::string_view key) {
    const auto* value = map ? map->find(key) : nullptr;
    return value && value->kind != Value::Kind::null;
}

bool is_true(const Value* map, std::string_view key) {
    config::Problems ignored("");
    return is_set(map, key) && config::boolean().read(*map->find(key), ignored) == true;
}

/// The context, cluster or user with this name; nullptr if there is none.
const Value* entry_of(const Value& file, const std::string& kind, const std::string& name) {
    const auto* list = file.find(kind + "s");
    if (!list) return nullptr;
    const auto found = std::ranges::find(list->items, name,
                                         [](const Value& item) { return setting(&item, "name"); });
    return found == list->items.end() ? nullptr : found->find(kind);
}

/// A text that is not Base64 stays as it is, so that TLS refuses it.
std::string pem_from_base64(std::string text) {
    std::erase_if(text, [](char c) { return c <= ' '; });
    std::vector<unsigned char> bytes(text.size() + 1);
    if (EVP_DecodeBlock(bytes.data(), reinterpret_cast<const unsigned char*>(text.data()),
                        static_cast<int>(text.size())) < 0)
        return text;
    return {bytes.begin(), std::ranges::find(bytes, 0)};
}

/// Reads a kubeconfig:
///
///     current-context: prod
///     contexts: [{name: prod, context: {cluster: c, user: u, namespace: druid}}]
///     clusters: [{name: c, cluster: {server: "https://api:6443", certificate-authority: ca}}]
///     users: [{name: u, user: {tokenFile: token}}]
Access by_kubeconfig(const std::string& path, std::string context_name) {
    const auto fails = [&](const std::string& why) { return std::unexpected(path + ": " + why); };
    const auto text = read_text(path);
    if (!text) return std::unexpected(text.error());
    const auto file = config::parse_yaml(*text);
    if (!file) return fails(fmt::format("line {} is not YAML", file.error().place.line));
    if (context_name.empty()) context_name = setting(&*file, "current-context");
    const auto* context = entry_of(*file, "context", context_name);
    const auto* server = entry_of(*file, "cluster", setting(context, "cluster"));
    const auto* user = entry_of(*file, "user", setting(context, "user"));
    const auto url = config::parse_url(setting(server, "server"));
    if (!url)
        return fails(fmt::format("the context `{}` is missing, or has no server", context_name));
    if (is_set(user, "exec") || is_set(user, "auth-provider"))
        return fails("the agent runs no login plugin: use a token or a client certificate");
    const auto path_of = [&](const Value* map, std::string_view key) {
        const auto written = setting(map, key);
        return written.empty() ? written : config::resolve_path(path, written);
    };
    const auto proxy = setting(server, "proxy-url");
    ApiAccess access{*url, setting(context, "namespace"), {.proxies = {proxy, proxy}}};
    access.credentials.tls = {
        .ca_file = path_of(server, "certificate-authority"),
        .cert_file = path_of(user, "client-certificate"),
        .key_file = path_of(user, "client-key"),
        .server_name = setting(server, "tls-server-name"),
        .verify = !is_true(server, "insecure-skip-tls-verify"),
        .ca_text = pem_from_base64(setting(server, "certificate-authority-data")),
        .cert_text = pem_from_base64(setting(user, "client-certificate-data")),
        .key_text = pem_from_base64(setting(user, "client-key-data"))};
    if (const auto token = path_of(user, "tokenFile"); !token.empty())
        return with_token_file(std::move(access), token);
    if (const auto token = setting(user, "token"); !token.empty())
        access.credentials.authorization = "Bearer " + token;
    return access;
}

/// KUBECONFIG may list several files. Only the first one is read.
std::string kubeconfig_of(const config::Kubernetes& settings) {
    if (!settings.kubeconfig_file.empty()) return settings.kubeconfig_file;
    const auto listed = environment("KUBECONFIG");
    return listed.empty() ? environment("HOME") + "/.kube/config"
                          : listed.substr(0, listed.find(':'));
}

}  // namespace

Access read_api_access(const config::Kubernetes& settings) {
    const auto host = environment("KUBERNETES_SERVICE_HOST");
    const bool is_own_cluster =
        !host.empty() && settings.kubeconfig_file.empty() && settings.context.empty();
    auto access = is_own_cluster ? by_service_account(host)
                                 : by_kubeconfig(kubeconfig_of(settings), settings.context);
    if (access && !settings.pod_namespace.empty()) access->pod_namespace = settings.pod_namespace;
    if (access && access->pod_namespace.empty()) access->pod_namespace = "default";
    return access;
}

bool is_meant_for_a_pod(const config::Kubernetes& settings) {
    std::error_code ignored;
    return settings.kubeconfig_file.empty() && settings.context.empty() &&
           environment("KUBERNETES_SERVICE_HOST").empty() &&
           !std::filesystem::exists(kubeconfig_of(settings), ignored);
}

}  // namespace druidwatch::probes::kubernetes
