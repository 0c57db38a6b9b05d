#include "cli/discover/draft.hpp"

#include <algorithm>

#include "cli/discover/members.hpp"
#include "cluster/discovery/discovery.hpp"
#include "watch/gaps/suggested_sections.hpp"

namespace druidwatch::cli::discovering {
namespace {

using config::Discovery;

std::optional<config::ZooKeeper> zookeeper_section(const Found& found) {
    auto members = members_of(found).endpoints;
    if (members.empty() || !found.may_use_zookeeper()) return {};
    config::ZooKeeper section{.ensemble = std::move(members), .base_path = found.base_path};
    // If the announcements could not be read, a master may have told their path.
    if (const auto& from = found.properties_from; from && section.base_path.empty()) {
        if (const auto told = watch::suggested_zookeeper(from->properties, from->node))
            section.base_path = told->base_path;
    }
    return section;
}

std::optional<config::MetadataStore> store_section(const Found& found) {
    const auto& from = found.properties_from;
    auto section = from ? watch::suggested_store(from->properties, from->node) : std::nullopt;
    if (!section) return {};
    section->password_file = found.given.database_password_file;
    if (const auto& user = found.given.database_user; !user.empty()) {
        for (auto& node : section->nodes) node.parameters["user"] = user;
    }
    return section;
}

std::optional<Discovery> best_discovery(const Found& found, bool has_zookeeper) {
    if (has_zookeeper && !found.base_path.empty()) return Discovery::zookeeper;
    if (found.began_with("ROUTER")) return Discovery::router;
    if (!urls_of(found, "COORDINATOR").empty()) return Discovery::coordinator;
    if (has_zookeeper) return Discovery::zookeeper;
    return found.first_roles.empty() ? std::nullopt : std::optional(Discovery::fixed);
}

/// Recognises the names that Kubernetes and Docker make up:
///
///     10-1-2-3.druid.pod.cluster.local    broker-5d8f7c9b4-x2x7k    3f4e5a6b7c8d
bool is_generated_name(const std::string& host) {
    const auto label = host.substr(0, host.find('.'));
    const auto has_only = [](std::string_view text, std::string_view characters) {
        return text.find_first_not_of(characters) == text.npos;
    };
    if (has_only(label, "0123456789-") && std::ranges::count(label, '-') == 3) return true;
    if (label.size() == 12 && has_only(label, "0123456789abcdef")) return true;
    // The two suffixes of a Deployment's pod have no vowels (apimachinery/pkg/util/rand).
    constexpr std::size_t shortest_suffixes = 8 + 1 + 5;
    return label.size() > shortest_suffixes && label.rfind('-') == label.size() - 6 &&
           has_only(label.substr(label.size() - shortest_suffixes), "-bcdfghjklmnpqrstvwxz2456789");
}

bool is_announced(const Found& found, const std::string& host) {
    return std::ranges::count(found.processes, host, &cluster::Announcement::host) > 0 ||
           (found.properties_from && found.properties_from->properties.host == host);
}

}  // namespace

Draft draft_of(const Found& found, std::string cluster_name) {
    Draft draft{{.name = std::move(cluster_name), .zookeeper = zookeeper_section(found)}};
    draft.metadata_store = store_section(found);
    draft.druid = druid_section(found, draft.zookeeper.has_value());
    return draft;
}

std::optional<config::Druid> druid_section(const Found& found, bool has_zookeeper) {
    const auto discovery = best_discovery(found, has_zookeeper);
    if (!discovery) return {};
    config::Druid druid{.discovery = *discovery,
                        .coordinators = urls_of(found, "COORDINATOR"),
                        .overlords = urls_of(found, "OVERLORD")};
    if (found.began_with("ROUTER")) druid.routers = {found.first_url};
    if (found.began_with("BROKER") && found.processes.empty()) druid.brokers = {found.first_url};
    return druid;
}

std::vector<std::string> urls_of(const Found& found, std::string_view role) {
    std::vector<std::string> urls;
    for (auto announced : found.processes) {
        if (announced.role != role) continue;
        if (const auto first = endpoint_of_url(found.first_url);
            first && !is_loopback(first->host) && is_loopback(announced.host))
            announced.host = first->host;
        const auto process = cluster::process_of(announced, found.client.tls.has_value());
        if (process && std::ranges::find(urls, process->url) == urls.end()) {
            urls.push_back(process->url);
        }
    }
    if (urls.empty() && found.began_with(role)) return {found.first_url};
    std::ranges::sort(urls);
    return urls;
}

bool may_change(const std::string& url) {
    const auto at = endpoint_of_url(url);
    return at && !is_loopback(at->host) && (is_numeric(at->host) || is_generated_name(at->host));
}

bool has_pods(const Found& found) {
    const auto& from = found.properties_from;
    return (from && (from->properties.discovery == "k8s" ||
                     from->properties.connect_uri.contains(".svc"))) ||
           std::ranges::any_of(urls_of(found, "COORDINATOR"), may_change);
}

bool began_at_pod(const Found& found) {
    if (!may_change(found.first_url)) return false;
    const auto host = endpoint_of_url(found.first_url)->host;
    const bool is_on_kubernetes =
        found.properties_from && found.properties_from->properties.discovery == "k8s";
    return is_generated_name(host) || (is_on_kubernetes && is_announced(found, host));
}

std::optional<config::Druid> with_lasting_addresses(config::Druid druid, const Found& found) {
    // With only some of the masters, the agent would miss the leader after a failover.
    if (std::ranges::any_of(druid.coordinators, may_change) ||
        std::ranges::any_of(druid.overlords, may_change)) {
        druid.coordinators.clear();
        druid.overlords.clear();
    }
    for (auto* urls : {&druid.brokers, &druid.routers, &druid.historicals})
        std::erase_if(*urls, may_change);
    if (druid.discovery == Discovery::zookeeper) return druid;

    for (const auto& [role, urls] : {std::pair("COORDINATOR", &druid.coordinators),
                                     {"OVERLORD", &druid.overlords},
                                     {"BROKER", &druid.brokers},
                                     {"ROUTER", &druid.routers}}) {
        if (urls->empty() && found.began_with(role) && !began_at_pod(found))
            *urls = {found.first_url};
    }
    const auto& needed = druid.discovery == Discovery::router ? druid.routers : druid.coordinators;
    if (needed.empty()) druid.discovery = Discovery::fixed;
    const bool is_empty = druid.coordinators.empty() && druid.overlords.empty() &&
                          druid.brokers.empty() && druid.routers.empty();
    return is_empty ? std::nullopt : std::optional(std::move(druid));
}

}  // namespace druidwatch::cli::discovering
