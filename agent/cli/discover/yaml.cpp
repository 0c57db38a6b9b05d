#include "cli/discover/yaml.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "cli/discover/members.hpp"
#include "cli/gap_text.hpp"
#include "config/http_client.hpp"
#include "config/load.hpp"
#include "config/values.hpp"
#include "config/webhook_format.hpp"
#include "watch/gaps/suggested_sections.hpp"

namespace druidwatch::cli::discovering {
namespace {

using watch::yaml_list;
using watch::yaml_text;

/// Collects the lines of the configuration, with their indentation.
class Writer {
  public:
    void line(std::size_t depth, std::string_view text) {
        text_.append(is_left_out_ ? "#" : "").append(2 * depth, ' ').append(text).append("\n");
    }
    void comment(std::size_t depth, std::string_view text) {
        line(depth, "# " + without_control_characters(text));
    }
    /// A line of the section `druid` that works when a person removes its first character.
    void suggestion(std::string_view text) {
        line(0, "#      " + without_control_characters(text));
    }

    /// Each line of a section that is left out begins with #.
    void begin_section(std::string_view name, bool is_left_out) {
        if (is_left_out)
            comment(
                2,
                "This section does not work yet. The end of this file says why, and what to do.");
        is_left_out_ = is_left_out;
        line(2, fmt::format("{}:", name));
    }
    void end_section() { is_left_out_ = false; }

    std::string take() { return std::move(text_); }

  private:
    std::string text_;
    bool is_left_out_ = false;
};

void write_zookeeper(Writer& out, const Found& found, const config::ZooKeeper& section,
                     bool is_left_out) {
    const auto members = members_of(found);
    out.begin_section("zookeeper", is_left_out);
    out.comment(3, "Source: " + members.source + ".");
    if (members.voters > section.ensemble.size()) {
        out.comment(3, fmt::format("ZooKeeper counts {} members: add those that are missing here, "
                                   "with their client ports.",
                                   members.voters));
    } else if (members.voters == 0) {
        out.comment(
            3, "ZooKeeper did not report its members: check that all of them are in this list.");
    }
    out.line(3, "ensemble: " + watch::ensemble_as_yaml(section));
    if (!section.base_path.empty()) out.line(3, "base_path: " + yaml_text(section.base_path));
    for (const auto& other : found.other_base_paths)
        out.comment(3, "Another Druid uses " + other + ". Add it as another cluster.");
    out.end_section();
}

/// Cloud SQL is mostly reached by an IP address, which shows nothing.
bool is_managed(const Endpoint& server) {
    constexpr std::string_view marks[] = {
        ".rds.amazonaws.com", ".rds.cn-",        ".database.azure.com",
        ".sql.goog",          ".aivencloud.com", ".db.ondigitalocean.com",
        "cloudsql",           "cloud-sql"};
    return std::ranges::any_of(marks, [&](auto mark) { return server.host.contains(mark); });
}

void write_store(Writer& out, const ProcessProperties& master, const config::MetadataStore& section,
                 bool is_left_out) {
    out.begin_section("metadata_store", is_left_out);
    out.comment(3, fmt::format("{} connects to {}", master.node, master.properties.connect_uri));
    out.line(3, fmt::format("kind: {}", watch::kind_as_yaml(section)));
    if (std::ranges::any_of(section.nodes, is_managed, &config::DatabaseTarget::endpoint)) {
        out.comment(
            3,
            "This is a managed database. If it has a standby (Multi-AZ, high availability), add:");
        out.comment(3, "failover_manager: provider");
    } else if (section.nodes.size() > 1) {
        out.comment(3, "If an address in this list may change, write the server's name instead.");
    } else {
        out.comment(3, "Add each standby. Instead of a proxy, write the servers behind it.");
    }
    out.line(3, "nodes: " + watch::nodes_as_yaml(section));
    if (!section.password_file.empty()) {
        out.line(3, "password_file: " + yaml_text(section.password_file));
    } else if (is_left_out) {
        out.line(3, fmt::format("password_file: {}", watch::suggested_password_file));
    }
    if (const auto& manager = section.failover_manager)
        out.line(3, manager->kind == config::ManagerKind::patroni ? "failover_manager: patroni"
                                                                  : "failover_manager: repmgr");
    out.end_section();
}

/// Writes the listed processes of one role, and names the others in a comment.
void write_processes(Writer& out, std::string_view key, const std::vector<std::string>& listed,
                     std::vector<std::string> announced, bool are_found) {
    if (!listed.empty()) out.line(3, fmt::format("{}: {}", key, yaml_list(listed)));
    std::erase_if(announced, [&](const auto& url) { return std::ranges::count(listed, url) > 0; });
    if (announced.empty()) return;
    out.comment(
        3, are_found
               ? fmt::format("The agent finds these {} by itself:", key)
               : fmt::format("List these in `{}` if the addresses work from here and never change:",
                             key));
    for (const auto& url : announced) out.comment(3, "  " + url);
}

std::string_view word_for(config::Discovery discovery) {
    if (discovery == config::Discovery::zookeeper) return "zookeeper";
    if (discovery == config::Discovery::router) return "router";
    return discovery == config::Discovery::coordinator ? "coordinator" : "static";
}

void write_druid(Writer& out, const Found& found, const config::Druid& druid) {
    out.line(2, "druid:");
    out.line(3, fmt::format("discovery: {}", word_for(druid.discovery)));
    const bool finds = druid.finds_all_kinds();
    const auto coordinators = urls_of(found, "COORDINATOR");
    write_processes(out, "coordinators", druid.coordinators, coordinators, finds);
    if (const auto overlords = urls_of(found, "OVERLORD");
        overlords != coordinators || druid.overlords != druid.coordinators)
        write_processes(out, "overlords", druid.overlords, overlords, finds);
    write_processes(out, "brokers", druid.brokers, urls_of(found, "BROKER"), finds);
    write_processes(out, "routers", druid.routers, urls_of(found, "ROUTER"),
                    finds && druid.discovery != config::Discovery::router);
    write_processes(out, "historicals", druid.historicals, urls_of(found, "HISTORICAL"), finds);
    std::istringstream keys(config::client_as_yaml(found.client, config::Druid{}.client));
    for (std::string line; std::getline(keys, line);) out.line(3, line);
    if (found.client.proxy.url.contains('@')) out.comment(3, "Add the login to proxy_url again.");
}

/// Writes "26h", which is easier to read than "1d2h".
std::string entry_as_yaml(const config::DataLimits& entry) {
    auto text = "{name: " + yaml_text(entry.name);
    if (entry.max_lag) text += ", max_lag: " + config::print_duration(*entry.max_lag);
    if (entry.max_age) text += fmt::format(", max_age: {}h", *entry.max_age / 1h);
    return text + '}';
}

void write_suggestions(Writer& out, const std::vector<SuggestedLimit>& limits) {
    if (limits.empty()) return;
    out.comment(3,
                "Limits warn you of late data. To use these, check the times, and remove the # "
                "before their lines.");
    out.comment(
        3, "A data source in this list also pages if its stream stops, or if its queries fail.");
    out.suggestion("data_sources:");
    for (const auto& [entry, comment] : limits)
        out.suggestion(fmt::format("  - {}  # {}", entry_as_yaml(entry), comment));
}

void write_suggestions(Writer& out, const std::vector<config::NamedQuery>& queries) {
    if (queries.empty()) return;
    out.comment(3,
                "Your own queries can be checks. To use these, remove the # before their lines.");
    out.suggestion("queries:");
    for (const auto& query : queries) {
        out.suggestion("  - name: " + query.name);
        out.suggestion("    sql: |-");
        out.suggestion("      " + query.sql);
    }
}

/// Without a webhook, `alerting` is a comment, so that a script can add its own section.
constexpr std::string_view alerting_to_fill_in = R"(
# Nobody gets an alert until you name an Alertmanager or a webhook. `druidwatch test-alert` tries them.
#alerting:
#  alertmanagers: [http://alertmanager1:9093, http://alertmanager2:9093]
#  webhooks: [{url_file: slack.url, format: slack}])";

void write_alerting(Writer& out, const config::Webhook& webhook) {
    const auto format =
        webhook.format ? ", format: " + config::print_webhook_format(*webhook.format) : "";
    out.line(0, "\nalerting:");
    out.line(1, fmt::format("webhooks: [{{url_file: {}{}}}]", yaml_text(webhook.url_file), format));
}

/// It has no path, because the user who makes the file may give it to the service.
constexpr std::string_view storage_section = R"(
# The agent keeps its history, its recording and its maintenance windows on disk. Without `path`, the service and
# the container use /var/lib/druidwatch, and a person uses ~/.local/state/druidwatch. Each agent needs its own folder.
storage:
  retention: 90d
)";

}  // namespace

std::string yaml_of(const Found& found, const Draft& draft) {
    Writer out;
    out.comment(0, "What `druidwatch discover " + found.begun_with + "` found.");
    out.line(0, "clusters:");
    out.line(1, "- name: " + yaml_text(draft.name));
    if (draft.lacks_spares) {
        out.comment(
            2,
            "Some nodes have no spare. If that is on purpose, remove the # before the next line.");
        out.line(0, "#    has_spares: false");
    }
    const auto whole = draft_of(found, draft.name);
    if (whole.zookeeper)
        write_zookeeper(out, found, draft.zookeeper.value_or(*whole.zookeeper), !draft.zookeeper);
    if (whole.metadata_store)
        write_store(out, *found.properties_from,
                    draft.metadata_store.value_or(*whole.metadata_store), !draft.metadata_store);
    if (draft.druid) write_druid(out, found, *draft.druid);
    write_suggestions(out, draft.suggested_limits);
    write_suggestions(out, draft.suggested_queries);
    if (found.given.webhook) {
        write_alerting(out, *found.given.webhook);
    } else {
        out.line(0, alerting_to_fill_in);
    }
    out.line(0, storage_section);
    std::istringstream gaps(gap_text(draft.gaps));
    for (std::string line; std::getline(gaps, line);) out.comment(0, line);
    return as_utf8(out.take());
}

std::expected<config::Config, std::vector<config::ConfigError>> config_of(const Found& found,
                                                                          const Draft& draft) {
    auto loaded = config::parse_config(yaml_of(found, draft), "the configuration");
    if (loaded) loaded->storage.reset();  // without a file, the agent writes nothing
    if (loaded && draft.druid) loaded->clusters.front().druid->client = found.client;
    return loaded;
}

std::optional<config::Config> config_for_first_look(const Found& found,
                                                    const std::string& cluster_name) {
    auto draft = draft_of(found, cluster_name);
    if (!draft.druid) return {};
    // The agent has no password there. A failed login at each run could lock an account.
    draft.metadata_store.reset();
    // A leader has listed the processes, so probably a firewall or TLS hides ZooKeeper from here.
    if (!found.reaches_zookeeper && !found.processes.empty() &&
        draft.druid->discovery != config::Discovery::zookeeper)
        draft.zookeeper.reset();
    auto loaded = config_of(found, draft);
    return loaded ? std::optional(*std::move(loaded)) : std::nullopt;
}

}  // namespace druidwatch::cli::discovering
