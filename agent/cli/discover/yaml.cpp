#include "cli/discover/yaml.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/utf8.hpp"
#include "cli/discover/members.hpp"
#include "cluster/discovery/discovery.hpp"
#include "cluster/metadata/connect_uri.hpp"
#include "config/conninfo.hpp"
#include "config/ensemble.hpp"
#include "config/http_client.hpp"
#include "config/load.hpp"

namespace druidwatch::cli::discovering {
namespace {

using cluster::ConnectUri;

/// Replaces control characters, so that the text cannot end a comment or a scalar.
std::string plain(std::string_view text) {
    std::string line;
    for (const char c : text) line += static_cast<unsigned char>(c) < ' ' ? '?' : c;
    return without_control_characters(line);
}

std::string in_quotes(std::string_view text) {
    std::string scalar = "\"";
    for (const char c : plain(text)) {
        if (c == '"' || c == '\\') scalar += '\\';
        scalar += c;
    }
    return scalar + '"';
}

std::string list_of(const std::vector<std::string>& items) {
    std::vector<std::string> scalars;
    for (const auto& item : items) scalars.push_back(in_quotes(item));
    return fmt::format("[{}]", fmt::join(scalars, ", "));
}

/// Collects the lines of the configuration, with their indentation.
class Writer {
  public:
    void line(int depth, std::string_view text) {
        text_ += std::string(static_cast<std::size_t>(2 * depth), ' ') + std::string(text) + "\n";
    }
    void comment(int depth, std::string_view text) { line(depth, "# " + plain(text)); }
    std::string take() { return std::move(text_); }

  private:
    std::string text_;
};

bool finds_by_zookeeper(const Found& found) { return !found.base_path.empty(); }

bool began_with(const Found& found, std::string_view role) {
    return std::ranges::count(found.first_roles, role) > 0;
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
    if (urls.empty() && began_with(found, role)) return {found.first_url};
    std::ranges::sort(urls);
    return urls;
}

/// Druid's base path as the announcements showed it, or else as a master tells it.
std::string base_path_of(const Found& found) {
    if (!found.base_path.empty() || !found.properties_from) return found.base_path;
    const auto& reported = found.properties_from->properties;
    const auto ensemble = config::parse_ensemble(reported.zookeeper);
    return ensemble && !reported.base_path.empty() ? ensemble->chroot + reported.base_path
                                                   : std::string{};
}

/// Returns whether it wrote the section.
bool write_zookeeper(Writer& out, const Found& found) {
    const auto members = members_of(found);
    if (found.properties_from && found.properties_from->properties.discovery != "curator") {
        out.comment(2, "Druid uses " + found.properties_from->properties.discovery +
                           " for discovery, not ZooKeeper. So there is no section zookeeper.");
        return false;
    }
    if (members.endpoints.empty()) {
        out.comment(2, "zookeeper: {ensemble: [zk1:2181, zk2:2181, zk3:2181], base_path: /druid}");
        return false;
    }
    std::vector<std::string> names;
    for (const auto& endpoint : members.endpoints) names.push_back(to_string(endpoint));
    out.line(2, "zookeeper:");
    out.comment(3, "Source: " + members.source + ".");
    if (members.voters > names.size()) {
        out.comment(3, fmt::format("ZooKeeper counts {} members: add those that are missing here, "
                                   "with their client ports.",
                                   members.voters));
    } else if (members.voters == 0) {
        out.comment(
            3, "ZooKeeper did not report its members: check that all of them are in this list.");
    }
    out.line(3, "ensemble: " + list_of(names));
    if (const auto path = base_path_of(found); !path.empty()) {
        out.line(3, "base_path: " + in_quotes(path));
    }
    for (const auto& other : found.other_base_paths) {
        out.comment(3, "Another Druid uses " + other + ". Add it as another cluster.");
    }
    return true;
}

/// Cloud SQL is mostly reached by an IP address, which shows nothing.
bool is_managed(const Endpoint& server) {
    constexpr std::string_view marks[] = {
        ".rds.amazonaws.com", ".rds.cn-",        ".database.azure.com",
        ".sql.goog",          ".aivencloud.com", ".db.ondigitalocean.com",
        "cloudsql",           "cloud-sql"};
    return std::ranges::any_of(marks, [&](auto mark) { return server.host.contains(mark); });
}

void write_store(Writer& out, const Found& found) {
    if (!found.properties_from) {
        out.comment(2, "metadata_store: no master reported it (see above).");
        return;
    }
    const auto& reported = found.properties_from->properties;
    const auto uri = cluster::parse_connect_uri(reported.connect_uri);
    if (!uri) {
        out.comment(2, fmt::format("metadata_store: {} says {} {}, which can't be watched.",
                                   found.properties_from->node, reported.storage_type,
                                   reported.connect_uri));
        return;
    }
    std::vector<std::string> nodes;
    for (const auto& host : uri->hosts) {
        const auto endpoint = as_seen_from_here(host, found.properties_from->node);
        nodes.push_back(config::print_conninfo(
            {endpoint, {{"dbname", uri->database}, {"user", "druidwatch"}}}));
    }
    out.line(2, "metadata_store:");
    out.comment(
        3, fmt::format("{} connects to {}", found.properties_from->node, reported.connect_uri));
    out.line(3, fmt::format("kind: {}", uri->driver == ConnectUri::Driver::postgresql ? "postgresql"
                                                                                      : "mysql"));
    if (std::ranges::any_of(uri->hosts, is_managed)) {
        out.comment(
            3,
            "This is a managed database. If it has a standby (Multi-AZ, high availability), add:");
        out.comment(3, "failover_manager: provider");
    } else {
        out.comment(3,
                    "This is only the address that Druid connects to. Add every standby. If the "
                    "address is a");
        out.comment(3, "proxy, or moves to the new primary, write the servers behind it instead.");
    }
    out.line(3, "nodes: " + list_of(nodes));
    out.comment(3,
                "Create the database user druidwatch first: docs/databases.md lists its grants.");
    out.comment(3, "password_file: /etc/druidwatch/metadata.password");
}

void write_found(Writer& out, const Found& found, std::string_view role, std::string_view name) {
    const auto urls = urls_of(found, role);
    if (urls.empty() || found.processes.empty()) return;
    out.comment(3, fmt::format("{}. druidwatch finds and watches them by itself:", name));
    for (const auto& url : urls) out.comment(3, "  " + url);
}

/// The best way to find the other processes; empty if there is none.
std::string discovery_of(const Found& found, bool has_zookeeper) {
    if (finds_by_zookeeper(found) && has_zookeeper) return "zookeeper";
    if (began_with(found, "ROUTER")) return "router";
    if (!urls_of(found, "COORDINATOR").empty()) return "coordinator";
    if (has_zookeeper) return "zookeeper";
    return found.first_roles.empty() ? "" : "static";
}

void write_client(Writer& out, const config::Client& client) {
    std::istringstream keys(config::client_as_yaml(client, config::Druid{}.client));
    for (std::string line; std::getline(keys, line);) out.line(3, line);
    if (client.proxy.url.contains('@')) out.comment(3, "Add the login to proxy_url again.");
    if (!keys.view().empty()) return;
    out.comment(3, "If Druid needs a login, or has certificates of your own CA:");
    out.comment(3,
                "basic_auth: {username: monitor, password_file: /etc/druidwatch/druid.password}");
    out.comment(3, "tls: {ca_file: /etc/druidwatch/ca.pem}");
}

void write_druid(Writer& out, const Found& found, const std::string& way) {
    if (way.empty()) {
        out.comment(2, "druid: {coordinators: [http://master1:8081, http://master2:8081]}");
        return;
    }
    const auto coordinators = urls_of(found, "COORDINATOR");
    const auto overlords = urls_of(found, "OVERLORD");
    out.line(2, "druid:");
    out.line(3, "discovery: " + way);
    if (began_with(found, "ROUTER")) out.line(3, "routers: " + list_of({found.first_url}));
    if (began_with(found, "BROKER") && found.processes.empty())
        out.line(3, "brokers: " + list_of({found.first_url}));
    if (!coordinators.empty()) {
        out.comment(3, "List every master, so that druidwatch also watches it while it is down.");
        out.line(3, "coordinators: " + list_of(coordinators));
    }
    if (!overlords.empty() && overlords != coordinators) {
        out.line(3, "overlords: " + list_of(overlords));
    }
    write_found(out, found, "BROKER", "Brokers");
    write_found(out, found, "ROUTER", "Routers");
    write_found(out, found, "HISTORICAL", "Historicals");
    out.comment(
        3, "druidwatch can't find the load balancer in front of the Brokers. Write its address:");
    out.comment(3, "load_balancers: [http://brokers.example:8082]");
    write_client(out, found.client);
}

/// They are comments, so that the file works as it is, and a script can add its own sections.
constexpr std::string_view sections_to_fill_in = R"(
# Nobody gets an alert until you name an Alertmanager or a webhook. `druidwatch test-alert` tries them.
#alerting:
#  alertmanagers: [http://alertmanager1:9093, http://alertmanager2:9093]
#  webhooks: [{url_file: slack.url, format: slack}]

# With a folder, the agent keeps its history and its recording.
#storage:
#  path: /var/lib/druidwatch
)";

}  // namespace

std::string yaml_of(const Found& found, const std::string& cluster_name) {
    Writer out;
    out.comment(0, "What `druidwatch discover " + found.begun_with + "` found.");
    for (const auto& gap : found.gaps) {
        out.comment(0, "Not found: " + gap.what);
        out.comment(0, "  Remedy: " + gap.remedy);
    }
    out.line(0, "clusters:");
    out.line(1, "- name: " + in_quotes(cluster_name));
    const bool has_zookeeper = write_zookeeper(out, found);
    write_store(out, found);
    write_druid(out, found, discovery_of(found, has_zookeeper));
    return out.take().append(sections_to_fill_in);
}

std::optional<config::Config> config_of(const Found& found, const std::string& cluster_name) {
    auto loaded = config::parse_config(yaml_of(found, cluster_name), "");
    if (!loaded || !loaded->clusters.front().druid) return {};
    auto& cluster = loaded->clusters.front();
    cluster.druid->client = found.client;
    // The agent has no user there. Failed logins could lock an account.
    cluster.metadata_store.reset();
    // A leader has listed the processes, so probably a firewall or TLS hides ZooKeeper from here.
    if (!found.reaches_zookeeper && !found.processes.empty() &&
        cluster.druid->discovery != config::Discovery::zookeeper)
        cluster.zookeeper.reset();
    return *std::move(loaded);
}

}  // namespace druidwatch::cli::discovering
