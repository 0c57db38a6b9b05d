#include "cli/discover/yaml.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/discover/members.hpp"
#include "cluster/discovery/discovery.hpp"
#include "cluster/metadata/connect_uri.hpp"
#include "config/conninfo.hpp"
#include "config/ensemble.hpp"

namespace druidwatch::cli::discovering {
namespace {

using cluster::ConnectUri;

/// Replaces control characters, so that the text cannot end a comment or a scalar.
std::string plain(std::string_view text) {
    std::string line;
    for (const char c : text) line += c < ' ' || c > '~' ? '?' : c;
    return line;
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

std::vector<std::string> urls_of(const Found& found, std::string_view role) {
    std::vector<std::string> urls;
    for (const auto& announced : found.processes) {
        if (announced.role != role) continue;
        const auto process = cluster::process_of(announced, false);
        if (process && std::ranges::find(urls, process->url) == urls.end()) {
            urls.push_back(process->url);
        }
    }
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

void write_zookeeper(Writer& out, const Found& found) {
    const auto members = members_of(found);
    if (found.properties_from && found.properties_from->properties.discovery != "curator") {
        out.comment(2, "Druid uses " + found.properties_from->properties.discovery +
                           " for discovery, not ZooKeeper. So there is no section zookeeper.");
        return;
    }
    if (members.endpoints.empty()) {
        out.comment(2, "zookeeper: {ensemble: [zk1:2181, zk2:2181, zk3:2181], base_path: /druid}");
        return;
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
    out.comment(
        3,
        "This is only the address that Druid connects to. Add every standby. If the address is a");
    out.comment(3, "proxy, or moves to the new primary, write the servers behind it instead.");
    out.line(3, "nodes: " + list_of(nodes));
    out.comment(3,
                "Create the database user druidwatch first: docs/databases.md lists its grants.");
    out.comment(3, "password_file: /etc/druidwatch/metadata.password");
}

void write_found(Writer& out, const Found& found, std::string_view role, std::string_view name) {
    const auto urls = urls_of(found, role);
    if (urls.empty()) return;
    out.comment(3, fmt::format("{}. druidwatch finds and watches them by itself:", name));
    for (const auto& url : urls) out.comment(3, "  " + url);
}

void write_druid(Writer& out, const Found& found) {
    const auto coordinators = urls_of(found, "COORDINATOR");
    auto overlords = urls_of(found, "OVERLORD");
    if (coordinators.empty() && !finds_by_zookeeper(found)) {
        out.comment(2, "druid: {coordinators: [http://master1:8081, http://master2:8081]}");
        return;
    }
    out.line(2, "druid:");
    if (!finds_by_zookeeper(found)) out.line(3, "discovery: coordinator");
    if (!coordinators.empty()) {
        out.comment(3, "List every master, so that druidwatch also watches it while it is down.");
        out.line(3, "coordinators: " + list_of(coordinators));
    } else {
        out.line(3, "discovery: zookeeper");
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
    out.comment(3, "If Druid needs a login, or has certificates of your own CA:");
    out.comment(3,
                "basic_auth: {username: monitor, password_file: /etc/druidwatch/druid.password}");
    out.comment(3, "tls: {ca_file: /etc/druidwatch/ca.pem}");
}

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
    write_zookeeper(out, found);
    write_store(out, found);
    write_druid(out, found);
    return out.take();
}

}  // namespace druidwatch::cli::discovering
