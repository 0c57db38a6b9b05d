#include <filesystem>

#include <fmt/format.h>

#include "base/text.hpp"
#include "config/conninfo.hpp"
#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/nearest.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

/// The parameters that MariaDB's client library supports.
constexpr std::array<std::string_view, 6> mysql_parameters{"user",        "dbname",  "sslmode",
                                                           "sslrootcert", "sslcert", "sslkey"};

/// Returns libpq's name for a value of sslmode. Druid's documentation and MySQL's client have other
/// names for the same values: REQUIRED, verify_ca.
std::string sslmode_of(std::string word) {
    word = lower_case(word);
    std::ranges::replace(word, '_', '-');
    constexpr std::array<std::pair<std::string_view, std::string_view>, 4> of_mysql{
        {{"disabled", "disable"},
         {"preferred", "prefer"},
         {"required", "require"},
         {"verify-identity", "verify-full"}}};
    for (const auto& [theirs, ours] : of_mysql) {
        if (word == theirs) return std::string(ours);
    }
    return word;
}

void settle_sslmode(DatabaseTarget& target, Place place, Problems& problems) {
    static const std::vector<std::string_view> modes{"disable", "allow",     "prefer",
                                                     "require", "verify-ca", "verify-full"};
    const auto mode = target.parameters.find("sslmode");
    if (mode == target.parameters.end()) return;
    auto meant = sslmode_of(mode->second);
    if (std::ranges::find(modes, meant) == modes.end()) {
        auto [message, remedy] = not_one_of(mode->second, modes);
        problems.add(place, "sslmode: " + message, std::move(remedy));
    }
    mode->second = std::move(meant);
}

/// In the first release, a relative path started at the working folder. It still does if the file
/// is only there.
std::string find_certificate(const std::string& config_file, const std::string& path) {
    const auto beside = resolve_path(config_file, path);
    std::error_code error;
    return !std::filesystem::exists(beside, error) && std::filesystem::exists(path, error)
               ? std::filesystem::absolute(path, error).string()
               : beside;
}

/// Completes a target: the default port, libpq's name for sslmode, and the full paths of its files.
/// Adds a problem for each parameter that this kind of database does not have.
void complete_target(DatabaseTarget& target, DatabaseKind kind, Place place, Problems& problems) {
    const bool mysql = kind == DatabaseKind::mysql;
    // An empty value means "not set", as for libpq. A template may leave such parameters.
    std::erase_if(target.parameters, [](const auto& one) { return one.second.empty(); });
    for (const auto* parameter : {"sslrootcert", "sslcert", "sslkey", "sslcrl"}) {
        const auto file = target.parameters.find(parameter);
        // `system` is not a file. For libpq it means the CAs of the operating system.
        if (file == target.parameters.end() || file->second == "system") continue;
        file->second = find_certificate(problems.file(), file->second);
    }
    settle_sslmode(target, place, problems);
    if (target.endpoint.port == 0) target.endpoint.port = mysql ? 3306 : 5432;
    if (!mysql) return;
    for (const auto& [parameter, value] : target.parameters) {
        if (std::ranges::find(mysql_parameters, parameter) == mysql_parameters.end()) {
            problems.add(place, fmt::format("`{}` is not possible for MySQL", parameter),
                         did_you_mean(parameter, mysql_parameters));
        }
    }
}

void check_manager(const MetadataStore& store, const Value& written, Problems& problems) {
    const auto& manager = *store.failover_manager;
    if (store.kind == DatabaseKind::mysql &&
        (manager.kind == ManagerKind::patroni || manager.kind == ManagerKind::repmgr)) {
        problems.add(written.place, "Patroni and repmgr manage only PostgreSQL",
                     "write `external`, or remove failover_manager");
    }
    if (!manager.urls.empty() && store.discovery != Discovery::fixed) {
        problems.add(written.find("urls")->place, "discovered nodes have no fixed URLs",
                     "write `port` instead");
    } else if (!manager.urls.empty() && manager.urls.size() != store.nodes.size()) {
        problems.add(written.find("urls")->place, "`urls` and `nodes` have different lengths",
                     "write one URL for each node, in the same order");
    }
}

/// Also reads the kind alone: `failover_manager: patroni`.
Codec<FailoverManager> failover_manager_section() {
    const auto kinds = one_of<ManagerKind>({{"auto", ManagerKind::automatic},
                                            {"patroni", ManagerKind::patroni},
                                            {"repmgr", ManagerKind::repmgr},
                                            {"external", ManagerKind::external},
                                            {"provider", ManagerKind::provider}});

    Section<FailoverManager> section{
        "a kind, or a map with kind, port and tls",
        {key("kind", &FailoverManager::kind, kinds,
             "`auto` finds Patroni and repmgr where the database shows them. `external` says that "
             "something else does the failover, such as an operator or a person. "
             "Then the agent asks no manager. `provider` says that a cloud service keeps a standby "
             "behind one address, as RDS Multi-AZ and Cloud SQL do. Then the agent expects no "
             "standby."),
         key("port", &FailoverManager::port, count(1, 65535),
             "The port of Patroni's REST API on the host of each node. With `tls`, the agent uses "
             "https."),
         key("urls", &FailoverManager::urls, urls({"/patroni"}),
             "Instead of `port`: the URL of each node's Patroni, in the order of `nodes`."),
         key("dbname", &FailoverManager::dbname, free_text("a database name"),
             "The database with the extension repmgr. Without this key, it is the one that repmgrd "
             "uses, or else `repmgr`. The login is that of `nodes`.")}};
    auto codec = map_of(with_keys(std::move(section), &FailoverManager::client, client_keys()));
    codec.read = [kinds, read_map = codec.read](const Value& value, Problems& problems) {
        if (value.kind != Value::Kind::scalar) return read_map(value, problems);
        return kinds.read(value, problems).transform([](auto kind) {
            return FailoverManager{kind};
        });
    };
    return codec;
}

void check_metadata_store(MetadataStore& store, const Value& map, Problems& problems) {
    const auto* nodes = map.find("nodes");
    if (store.discovery == Discovery::kubernetes && store.nodes.size() > 1)
        problems.add(nodes->place, "the agent finds the pods itself",
                     "write one line, with the login for all of them");
    std::vector<Endpoint> seen;
    for (std::size_t i = 0; i < store.nodes.size(); ++i) {
        const auto place = nodes->items[i].place;
        complete_target(store.nodes[i], store.kind, place, problems);
        const auto& endpoint = store.nodes[i].endpoint;
        if (std::ranges::count(seen, endpoint) > 0) {
            problems.add(place, fmt::format("`{}` is there twice", to_string(endpoint)),
                         "remove one");
        }
        seen.push_back(endpoint);
    }
    if (store.failover_manager) check_manager(store, *map.find("failover_manager"), problems);
    if (store.endpoint) {
        complete_target(*store.endpoint, store.kind, map.find("endpoint")->place, problems);
    }
}

Section<MetadataStore> max_lag() {
    return {"a map with time and bytes",
            {key("time", &MetadataStore::max_lag_time, duration(1s, 24h),
                 "How far behind the primary a standby may be, in time."),
             key("bytes", &MetadataStore::max_lag_bytes, size(), "The same in bytes of log.")}};
}

}  // namespace

Codec<MetadataStore> metadata_store_section() {
    return map_of(Section<MetadataStore>{
        "a map with kind and nodes",
        {required(
             key("kind", &MetadataStore::kind,
                 one_of<DatabaseKind>({{"postgresql", DatabaseKind::postgresql},
                                       {"postgres", DatabaseKind::postgresql},
                                       {"pgsql", DatabaseKind::postgresql},
                                       {"mysql", DatabaseKind::mysql},
                                       {"mariadb", DatabaseKind::mysql}}),
                 "The type of the database. `postgresql`, `postgres` and `pgsql` mean the same. So "
                 "do `mysql` and `mariadb`.")),
         required(key(
             "nodes", &MetadataStore::nodes,
             at_least_one(list_of(conninfo(),
                                  [](const DatabaseTarget& node) { return print_conninfo(node); })),
             "Every node, each as a connection string of libpq. MySQL nodes have the same form.")),
         key("discovery", &MetadataStore::discovery,
             one_of<Discovery>({{"static", Discovery::fixed},
                                {"dns", Discovery::dns},
                                {"kubernetes", Discovery::kubernetes}}),
             "`dns`: every address of each name in `nodes` is a node. A name with `.svc` and "
             "several addresses is always taken so. `kubernetes`: each database pod is a node. "
             "Then `nodes` has one line with the port and the login for all pods, and its host is "
             "the name that their certificate must have."),
         selector_key<MetadataStore>(), namespace_key<MetadataStore>(),
         key("password_file", &MetadataStore::password_file, secret_file(),
             "The file with the password of the user in `nodes` and `endpoint`."),
         key("endpoint", &MetadataStore::endpoint, conninfo(),
             "The address that Druid connects to, if it is not the address of a node. It can be a "
             "virtual address that moves to the new primary, or a proxy."),
         key("druid_user", &MetadataStore::druid_user, free_text("a user name"),
             "Druid's user in the database. Its sessions must be on the primary. Without this key, "
             "the agent takes the user from the masters' properties, or else `druid`."),
         key("failover_manager", &MetadataStore::failover_manager, failover_manager_section(),
             "What promotes a standby when the primary fails."),
         group("max_lag", max_lag(), "A standby that is further behind the primary lags."),
         key("max_retained", &MetadataStore::max_retained_bytes, size(),
             "How much WAL a replication slot may keep.")},
        check_metadata_store});
}

}  // namespace druidwatch::config
