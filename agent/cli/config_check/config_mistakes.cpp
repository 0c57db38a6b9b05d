#include "cli/config_check/config_mistakes.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <ranges>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/url.hpp"
#include "cli/config_check/certificate_dates.hpp"
#include "cli/config_check/limit_mistakes.hpp"
#include "cli/config_check/unusable_matches.hpp"
#include "config/conninfo.hpp"
#include "config/http_client.hpp"
#include "config/named_file.hpp"
#include "config/secret.hpp"
#include "config/sql_text.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/nearest.hpp"
#include "net/postgres/postgres_parameters.hpp"
#include "net/tls/tls_client.hpp"
#include "probes/kubernetes/api_access.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::cli {
namespace {

using config::ConfigError;
using config::ConfigFile;
using config::Value;

ConfigError error_at(const ConfigFile& file, const Value* value, std::string message,
                     std::string remedy = {}) {
    return {file.name, value->place.line, value->place.column, std::move(message),
            std::move(remedy)};
}

/// Checks what libpq demands of a key file: only its owner may read it. If the owner is root, its
/// group may read it, too. Returns an error text, or an empty text.
std::string trouble_with_permissions(const std::string& key) {
    struct stat status{};
    if (key.empty() || ::stat(key.c_str(), &status) != 0) return {};
    const bool is_roots = status.st_uid == 0;
    const auto too_much = is_roots ? S_IWGRP | S_IXGRP | S_IRWXO : S_IRWXG | S_IRWXO;
    if ((status.st_mode & static_cast<mode_t>(too_much)) == 0) return {};
    return fmt::format("{}: libpq does not accept a key that other users may read: run chmod {} {}",
                       key, is_roots ? "g-wx,o=" : "go=", key);
}

/// Reads the TLS files of one section after the other as the agent would, and collects the errors.
class TlsFileChecker {
  public:
    TlsFileChecker(const ConfigFile& file, WallTime now) : file_(file), now_(now) {}

    void try_out(const std::optional<config::Tls>& tls) {
        if (!tls) return;
        const auto trouble = trouble_with({tls->ca_file, tls->cert_file, tls->key_file});
        if (trouble.empty()) return;
        auto error =
            config::at_named_file(file_.name, file_.document,
                                  std::array{tls->ca_file, tls->cert_file, tls->key_file}, trouble);
        // Several sections may name the same file. Report it once.
        if (std::ranges::find(errors_, error) == errors_.end()) errors_.push_back(std::move(error));
    }

    void try_out(const config::Client& client) {
        try_out(client.tls);
        if (client.oauth2) try_out(client.oauth2->tls);
        if (!client.kerberos || ::access(client.kerberos->keytab_file.c_str(), R_OK) == 0) return;
        errors_.push_back(config::error_of_named_file(
            file_.name, file_.document, client.kerberos->keytab_file,
            {"the keytab can't be read", "correct its path or its permissions"}));
    }

    void try_out(const config::DatabaseTarget& target, config::DatabaseKind kind,
                 const Value& written) {
        const auto word = [&](const char* name) {
            const auto found = target.parameters.find(name);
            return found == target.parameters.end() || found->second == "system" ? ""
                                                                                 : found->second;
        };
        if (word("sslmode") == "disable") return;
        const bool is_mysql = kind == config::DatabaseKind::mysql;
        if (!is_mysql && word("sslmode").starts_with("verify-") &&
            !target.parameters.contains("sslrootcert") && !has_default_authorities()) {
            errors_.push_back(
                error_at(file_, &written, fmt::format("sslmode={} needs a CA", word("sslmode")),
                         "add sslrootcert=FILE, or sslrootcert=system for the CAs of the system"));
        }
        if (is_mysql && word("sslmode") == "verify-ca" && word("sslrootcert").empty()) {
            errors_.push_back(error_at(file_, &written, "sslmode=verify-ca needs sslrootcert",
                                       "add the file of the CA"));
        }
        net::TlsFiles files{word("sslrootcert"), word("sslcert"), word("sslkey")};
        // If only one of the two is set, libpq takes a default file for the other. Then check
        // neither.
        if (files.cert_file.empty() || files.key_file.empty())
            files.cert_file = files.key_file = "";
        auto trouble = trouble_with(files);
        if (trouble.empty() && kind == config::DatabaseKind::postgresql) {
            trouble = trouble_with_permissions(files.key_file);
        }
        if (!trouble.empty()) errors_.push_back(error_at(file_, &written, trouble));
    }

    std::vector<ConfigError> take() { return std::move(errors_); }

  private:
    /// Loads the files as the agent will do. Returns an error text, or an empty text.
    std::string trouble_with(const net::TlsFiles& files) const {
        if (files == net::TlsFiles{}) return {};
        const auto context = net::make_tls_context(files);
        if (!context) return context.error();
        const auto own = trouble_with_dates(files.cert_file, Needed::first, now_);
        return own.empty() ? trouble_with_dates(files.ca_file, Needed::any, now_) : own;
    }

    /// Whether the file may exist that libpq reads if `sslrootcert` is missing. It is in the home
    /// of the agent's user. If root asks in its own home, the agent probably runs as another user.
    static bool has_default_authorities() {
        const char* home = std::getenv("HOME");
        if (home == std::string_view("/root")) return true;
        return home != nullptr &&
               std::filesystem::exists(std::filesystem::path(home) / ".postgresql/root.crt");
    }

    const ConfigFile& file_;
    WallTime now_;
    std::vector<ConfigError> errors_;
};

/// Calls `visit(target, kind, written)` for each database node and endpoint. `written` is its place
/// in the file.
template <class Visit>
void for_each_database(const ConfigFile& file, const Visit& visit) {
    const auto& written = file.document.find("clusters")->items;
    for (std::size_t i = 0; i < written.size(); ++i) {
        const auto& store = file.config.clusters[i].metadata_store;
        if (!store) continue;
        const auto* section = written[i].find("metadata_store");
        for (std::size_t node = 0; node < store->nodes.size(); ++node) {
            visit(store->nodes[node], store->kind, section->find("nodes")->items[node]);
        }
        if (store->endpoint) visit(*store->endpoint, store->kind, *section->find("endpoint"));
    }
}

std::vector<ConfigError> parameters_that_libpq_refuses(const ConfigFile& file) {
    std::vector<ConfigError> errors;
    for_each_database(file, [&](const auto& target, auto kind, const Value& written) {
        if (kind != config::DatabaseKind::postgresql) return;
        auto complaint = net::complaint_of_libpq(target.parameters);
        if (!complaint.empty()) errors.push_back(error_at(file, &written, std::move(complaint)));
    });
    return errors;
}

std::vector<ConfigError> files_in_working_folder(const ConfigFile& file) {
    std::vector<ConfigError> mistakes;
    for_each_database(file, [&](const auto& target, auto, const Value& written) {
        auto given = config::parse_conninfo(written.text).value().parameters;
        for (const auto& [key, used] : target.parameters) {
            if (!used.starts_with('/') || used == config::resolve_path(file.name, given[key]))
                continue;
            mistakes.push_back(error_at(
                file, &written, fmt::format("`{}` is found only in the working folder", given[key]),
                fmt::format("write {}={}", key, used)));
        }
    });
    return mistakes;
}

std::vector<ConfigError> unusable_tls_files(const ConfigFile& file, WallTime now) {
    TlsFileChecker checker(file, now);
    for (const auto& cluster : file.config.clusters) {
        if (cluster.zookeeper) checker.try_out(cluster.zookeeper->tls);
        if (cluster.druid) checker.try_out(cluster.druid->client);
        if (const auto& store = cluster.metadata_store; store && store->failover_manager)
            checker.try_out(store->failover_manager->client);
    }
    for_each_database(file, [&](const auto& target, auto kind, const Value& written) {
        checker.try_out(target, kind, written);
    });
    checker.try_out(file.config.alerting.alertmanagers_client);
    checker.try_out(file.config.alerting.peers_client);
    if (const auto& heartbeat = file.config.alerting.heartbeat) checker.try_out(heartbeat->client);
    for (const auto& webhook : file.config.alerting.webhooks) checker.try_out(webhook.client);
    return checker.take();
}

std::vector<ConfigError> unusable_urls(const ConfigFile& file, const watch::Secrets& secrets) {
    std::vector<ConfigError> errors;
    const auto check = [&](const std::string& path) {
        if (!secrets.contains(path)) return;
        if (const auto url = config::parse_secret_url(secrets.at(path)); !url)
            errors.push_back(
                config::error_of_named_file(file.name, file.document, path, url.error()));
    };
    if (const auto& heartbeat = file.config.alerting.heartbeat) check(heartbeat->url_file);
    for (const auto& webhook : file.config.alerting.webhooks) check(webhook.url_file);
    return errors;
}

/// Why the agent could not ask the API server; else an empty text.
std::string trouble_with_api(const config::Kubernetes& settings) {
    const auto access = probes::kubernetes::read_api_access(settings);
    if (!access) return access.error();
    const auto context = net::make_tls_context(access->credentials.tls);
    return context ? "" : context.error();
}

/// People check the file of a pod on their own machine. So `for_a_pod` gives only warnings.
std::vector<ConfigError> unusable_apis(const ConfigFile& file, bool for_a_pod) {
    std::vector<ConfigError> errors;
    const auto& written = file.document.find("clusters")->items;
    for (std::size_t i = 0; i < written.size(); ++i) {
        const auto& cluster = file.config.clusters[i];
        const auto settings = cluster.kubernetes.value_or(config::Kubernetes{});
        if (!cluster.asks_kubernetes() ||
            probes::kubernetes::is_meant_for_a_pod(settings) != for_a_pod)
            continue;
        const auto* section = written[i].find("kubernetes");
        if (const auto trouble = trouble_with_api(settings); !trouble.empty())
            errors.push_back(error_at(
                file, section ? section : &written[i], "no access to Kubernetes: " + trouble,
                for_a_pod ? "run the agent in a pod, or set `kubernetes.kubeconfig_file`" : ""));
    }
    return errors;
}

/// A node in the configuration.
struct Listed {
    const Value* written;
    std::string name;      ///< for messages
    std::string identity;  ///< the same for every way to write this node
    std::string cluster;
};

std::string identity_of(const Endpoint& endpoint) {
    return fmt::format("{} {}", one_name_of_host(endpoint.host), endpoint.port);
}

/// Two clusters can have one ZooKeeper, with a path for each, and one database server.
std::vector<Listed> all_nodes(const ConfigFile& file) {
    std::vector<Listed> all;
    const auto& clusters = file.document.find("clusters")->items;
    for (std::size_t i = 0; i < clusters.size(); ++i) {
        const auto& [name, zookeeper, store, druid, labels, kubernetes, zones, has_spares,
                     objective] = file.config.clusters[i];
        for (const std::string key :
             {"coordinators", "overlords", "brokers", "routers", "historicals", "load_balancers"}) {
            const auto* urls = druid ? clusters[i].find("druid")->find(key) : nullptr;
            if (!urls) continue;
            for (const auto& url : urls->items)
                all.push_back({&url, fmt::format("`{}`", url.text),
                               key + " " + config::normalized_url(url.text), name});
        }
        if (zookeeper) {
            const auto* written = clusters[i].find("zookeeper")->find("ensemble");
            for (const auto& member : zookeeper->ensemble) {
                const auto path = " below " + zookeeper->base_path;
                all.push_back({written, fmt::format("`{}`{}", to_string(member), path),
                               identity_of(member) + path, name});
            }
        }
        for (std::size_t node = 0; store && node < store->nodes.size(); ++node) {
            const auto& [endpoint, words] = store->nodes[node];
            const auto database = words.find("dbname");
            // Every PostgreSQL server has a database `postgres`, which belongs to no cluster.
            if (database == words.end() || database->second == "postgres") continue;
            const auto in_it = " with dbname=" + database->second;
            all.push_back({&clusters[i].find("metadata_store")->find("nodes")->items[node],
                           fmt::format("`{}`{}", to_string(endpoint), in_it),
                           identity_of(endpoint) + in_it, name});
        }
    }
    return all;
}

/// The default port of the servers that this key lists.
struct UsualPort {
    std::string_view key;
    std::string_view server;
    int port;
};

constexpr std::array<UsualPort, 7> usual_ports{{{"coordinators", "a Coordinator", 8081},
                                                {"overlords", "an Overlord", 8090},
                                                {"brokers", "a Broker", 8082},
                                                {"routers", "a Router", 8888},
                                                {"historicals", "a Historical", 8083},
                                                {"alertmanagers", "an Alertmanager", 9093},
                                                {"peers", "an agent", 19105}}};

/// Finds http URLs without a port. A URL with a path is left out, because it leads to a gateway,
/// which often has port 80.
void add_missing_ports(const ConfigFile& file, const Value* section,
                       std::vector<ConfigError>& mistakes) {
    for (const auto& [key, server, port] : usual_ports) {
        const auto* urls = section == nullptr ? nullptr : section->find(key);
        if (urls == nullptr) continue;
        for (const auto& written : urls->items) {
            const auto url = config::parse_url(written.text).value_or("");
            const std::string_view scheme = "http://";
            if (!url.starts_with(scheme) || !path_of_url(url).empty() ||
                parse_endpoint(url.substr(scheme.size()))) {
                continue;
            }
            mistakes.push_back(error_at(file, &written, "no port, so 80 is used",
                                        fmt::format("{} usually has {}", server, port)));
        }
    }
}

/// Finds missing ports, and the ports by which the members of ZooKeeper talk to each other.
std::vector<ConfigError> mistakes_in_ports(const ConfigFile& file) {
    std::vector<ConfigError> mistakes;
    const auto& clusters = file.document.find("clusters")->items;
    for (std::size_t i = 0; i < clusters.size(); ++i) {
        add_missing_ports(file, clusters[i].find("druid"), mistakes);
        const auto& zookeeper = file.config.clusters[i].zookeeper;
        if (zookeeper && std::ranges::any_of(zookeeper->ensemble, [](const Endpoint& member) {
                return member.port == 2888 || member.port == 3888;
            })) {
            mistakes.push_back(error_at(file, clusters[i].find("zookeeper")->find("ensemble"),
                                        "2888 and 3888 are for the members themselves",
                                        "write the client port, usually 2181"));
        }
    }
    add_missing_ports(file, file.document.find("alerting"), mistakes);
    return mistakes;
}

/// Druid answers these outside of its native engine, where nothing reads the timeout
/// (QueryHandler.java, SystemSchema.java).
std::vector<ConfigError> queries_of_system_tables(const ConfigFile& file) {
    std::vector<ConfigError> mistakes;
    for (const auto& cluster : file.document.find("clusters")->items) {
        const auto* druid = cluster.find("druid");
        const auto* queries = druid ? druid->find("queries") : nullptr;
        if (!queries) continue;
        for (const auto& query : queries->items) {
            if (!config::reads_system_table(query.find("sql")->text)) continue;
            mistakes.push_back(error_at(
                file, query.find("sql"),
                "Druid does not cancel a query of `sys` or `INFORMATION_SCHEMA` at its timeout, so "
                "it can block a thread of each Broker",
                "query a data source if you can"));
        }
    }
    return mistakes;
}

/// `path` if it exists; else the nearest folder above it that exists. The agent makes the others.
std::string existing_folder(std::filesystem::path path) {
    std::error_code error;
    while (!path.empty() && !std::filesystem::exists(path, error)) path = path.parent_path();
    return path.empty() ? "." : path.string();
}

/// Checks whether this user can write the history. If not, that is probably a mistake, but not
/// certainly: the agent may run as another user.
std::optional<ConfigError> mistake_in_storage(const ConfigFile& file) {
    const auto& storage = file.config.storage;
    if (!storage || storage->path.empty()) return {};
    const auto folder = existing_folder(storage->path);
    std::error_code error;
    if (std::filesystem::is_directory(folder, error) &&
        ::access(folder.c_str(), W_OK | X_OK) == 0) {
        return {};
    }
    return error_at(file, file.document.find("storage")->find("path"),
                    fmt::format("no history in {}: {} is not a folder that this user may write to",
                                storage->path, folder),
                    "run the check as the user of the agent, or write another folder");
}

}  // namespace

std::vector<ConfigError> unusable_values(const ConfigFile& file, WallTime now) {
    auto unusable = parameters_that_libpq_refuses(file);
    std::ranges::move(unusable_matches(file, now), std::back_inserter(unusable));
    return unusable;
}

std::vector<ConfigError> unusable_parts(const ConfigFile& file, const watch::Secrets& secrets,
                                        WallTime now) {
    auto unusable = unusable_tls_files(file, now);
    std::ranges::move(unusable_apis(file, false), std::back_inserter(unusable));
    std::ranges::move(unusable_urls(file, secrets), std::back_inserter(unusable));
    std::ranges::move(unusable_values(file, now), std::back_inserter(unusable));
    return unusable;
}

std::vector<ConfigError> probable_mistakes(const ConfigFile& file, const watch::Secrets& secrets,
                                           WallTime now) {
    auto mistakes = idle_matches(file, now);
    std::ranges::move(config::unused_http_keys(file.name, file.document),
                      std::back_inserter(mistakes));
    for (const auto& webhook : watch::webhooks_of(file.config.alerting, secrets)) {
        if (const auto mistake = webhook.format_mistake())
            mistakes.push_back(config::error_of_named_file(file.name, file.document,
                                                           webhook.settings.url_file, *mistake));
    }
    std::ranges::move(replaced_overrides(file), std::back_inserter(mistakes));
    std::ranges::move(mistakes_in_ports(file), std::back_inserter(mistakes));
    std::ranges::move(files_in_working_folder(file), std::back_inserter(mistakes));
    std::ranges::move(queries_of_system_tables(file), std::back_inserter(mistakes));
    std::ranges::move(mistakes_in_limits(file), std::back_inserter(mistakes));
    std::ranges::move(unusable_apis(file, true), std::back_inserter(mistakes));
    const auto nodes = all_nodes(file);
    std::map<std::string, const Listed*> known;  // by identity
    const Value* last = nullptr;
    for (const auto& one : nodes) {
        const auto [found, is_new] = known.try_emplace(one.identity, &one);
        // All members of an ensemble have one place. One of them is enough there.
        if (is_new || one.written == last) continue;
        last = one.written;
        const auto& before = *found->second;
        mistakes.push_back(
            before.cluster == one.cluster
                ? error_at(file, one.written,
                           fmt::format("{} and {} are the same process", one.name, before.name),
                           "remove one")
                : error_at(file, one.written,
                           fmt::format("{} is also in cluster `{}`", one.name, before.cluster),
                           "write it only in the cluster that it belongs to"));
    }
    if (auto mistake = mistake_in_storage(file)) mistakes.push_back(*std::move(mistake));
    return mistakes;
}

std::vector<ConfigError> unknown_maintenance_users(const ConfigFile& file,
                                                   const exporters::WebUsers& users) {
    if (file.config.alerting.maintenance_users.empty()) return {};
    const auto names = users | std::views::keys;
    const std::vector<std::string_view> known(names.begin(), names.end());
    std::vector<ConfigError> mistakes;
    for (const auto& user : file.document.find("alerting")->find("maintenance_users")->items) {
        if (users.contains(user.text)) continue;
        mistakes.push_back(error_at(file, &user,
                                    fmt::format("--web.config.file has no user `{}`", user.text),
                                    known.empty() ? "add the user to `basic_auth_users` there"
                                                  : config::did_you_mean(user.text, known)));
    }
    return mistakes;
}

std::vector<ConfigError> windows_that_are_over(const ConfigFile& file, WallTime now) {
    std::vector<ConfigError> errors;
    const auto& windows = file.config.alerting.maintenance;
    for (std::size_t i = 0; i < windows.size(); ++i) {
        if (now < windows[i].to) continue;
        const auto* written = file.document.find("alerting")->find("maintenance");
        errors.push_back(error_at(file, &written->items[i],
                                  fmt::format("this maintenance is over since {}",
                                              config::print_wall_time(windows[i].to)),
                                  "correct the year, or remove it"));
    }
    return errors;
}

std::vector<ConfigError> errors_of(const ConfigFile& file,
                                   const std::vector<watch::SecretError>& troubles) {
    std::vector<ConfigError> errors;
    for (const auto& [path, why] : troubles) {
        errors.push_back(config::error_of_named_file(file.name, file.document, path, why));
    }
    return errors;
}

}  // namespace druidwatch::cli
