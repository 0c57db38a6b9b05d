#include "watch/gaps/remedies.hpp"

#include <set>
#include <utility>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "analysis/masters/leader_routes.hpp"
#include "watch/gaps/suggested_sections.hpp"

namespace druidwatch::watch {
namespace {

using analysis::Remedy;

// Druid

std::string allow_in_druid(std::string_view type, std::string_view name,
                           std::string_view action = "READ") {
    return fmt::format(
        "Add this permission to the role of the agent's Druid user: "
        R"(`{{"resource": {{"name": "{}", "type": "{}"}}, "action": "{}"}}`.)",
        name, type, action);
}

/// Suggests each supervisor, and some other data sources.
std::string name_data_sources(const cluster::DruidView& druid) {
    constexpr std::size_t most_examples = 5;
    std::set<std::string> names;
    for (const auto& [id, supervisor] : druid.ingestion->supervisors) {
        if (names.size() < most_examples) names.insert(id);
    }
    for (const auto& [name, source] : druid.data->sources) {
        if (names.size() < most_examples) names.insert(name);
    }
    if (names.empty()) names.insert("NAME");
    return fmt::format(
        "Name the data sources and supervisors that matter, so that a stopped stream pages. In "
        "the section `druid`, add for example `data_sources: {}`.",
        yaml_list({names.begin(), names.end()}));
}

// ZooKeeper

constexpr std::string_view allow_commands =
    "Set `4lw.commands.whitelist=srvr,mntr,conf,ruok` in zoo.cfg of each member, at its next "
    "restart. Or list the AdminServers as `admin` in the section `zookeeper`.";

constexpr std::string_view allow_znodes =
    "In the section `zookeeper`, set `digest: {username: USER, password_file: FILE}` to a user "
    "that may read Druid's znodes. For an x509 ACL, use Druid's certificate in `tls`. For a sasl "
    "ACL, list the masters and Brokers in the section `druid`.";

// The metadata store

/// The agent's user, as SQL names it.
std::string sql_user(const config::MetadataStore& store) {
    std::string user(suggested_database_user);
    if (!store.nodes.empty() && store.nodes.front().parameters.contains("user"))
        user = store.nodes.front().parameters.at("user");
    if (store.kind == config::DatabaseKind::mysql)
        return fmt::format("'{}'@'%'", boost::replace_all_copy(user, "'", "''"));
    const bool is_plain = user.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == user.npos;
    return is_plain ? user : '"' + boost::replace_all_copy(user, "\"", "\"\"") + '"';
}

std::string create_user(const config::MetadataStore& store) {
    if (store.kind == config::DatabaseKind::postgresql)
        return fmt::format(
            "On the primary, run `CREATE ROLE {0} LOGIN PASSWORD 'SECRET'; GRANT pg_read_all_stats "
            "TO {0};`. Allow this role in pg_hba.conf of each node.",
            sql_user(store));
    return fmt::format(
        "On the primary, run `CREATE USER {0} IDENTIFIED BY 'SECRET'; GRANT REPLICATION CLIENT, "
        "PROCESS ON *.* TO {0}; GRANT SELECT ON performance_schema.* TO {0};`. For MariaDB, write "
        "SLAVE MONITOR instead of REPLICATION CLIENT.",
        sql_user(store));
}

std::string grant_repmgr(const config::MetadataStore& store) {
    return fmt::format(
        "Allow the role into repmgr's database in pg_hba.conf, and run there `GRANT USAGE ON "
        "SCHEMA "
        "repmgr TO {0}; GRANT SELECT (node_id, upstream_node_id, active, type, location, priority) "
        "ON repmgr.nodes TO {0}; GRANT EXECUTE ON FUNCTION repmgr.repmgrd_is_running, "
        "repmgr.repmgrd_is_paused, repmgr.get_local_node_id, repmgr.get_upstream_last_seen TO "
        "{0};`. Then the role could also pause repmgrd: docs/databases.md shows how to prevent "
        "that.",
        sql_user(store));
}

std::string list_standbys(const cluster::MetadataView& store) {
    std::set<std::string> addresses;
    for (const auto& node : store.nodes) {
        const auto* last = node.state.last_answer();
        if (!last) continue;
        for (const auto& client : last->answer->clients) {
            if (client.is_standby() && !client.address.empty()) addresses.insert(client.address);
        }
    }
    return fmt::format(
        "In the section `metadata_store`, write the primary and each standby into `nodes`, not a "
        "proxy in front of them. For pods, set `discovery: kubernetes`.{}",
        addresses.empty() ? ""
                          : fmt::format(" Standbys connect from {}.", fmt::join(addresses, ", ")));
}

// Missing sections

const cluster::Master* master_with_properties(const cluster::ClusterView& view) {
    if (!view.druid) return nullptr;
    const auto found = std::ranges::find_if(view.druid->masters, [](const auto& master) {
        return master.properties.last_answer() != nullptr;
    });
    return found == view.druid->masters.end() ? nullptr : &*found;
}

std::string add_zookeeper(const cluster::ClusterView& view) {
    const auto* master = master_with_properties(view);
    const auto section =
        master ? suggested_zookeeper(*master->properties.last_answer()->answer, master->node)
               : std::nullopt;
    if (!section)
        return "Add `zookeeper: {ensemble: [HOST:2181]}` to the cluster, with each member.";
    return fmt::format("Add `zookeeper: {{ensemble: {}, base_path: {}}}` to the cluster.",
                       ensemble_as_yaml(*section), yaml_text(section->base_path));
}

std::string add_store(const cluster::ClusterView& view) {
    const auto* master = master_with_properties(view);
    const auto* properties = master ? &*master->properties.last_answer()->answer : nullptr;
    if (properties && properties->storage_type == "derby")
        return "Derby can't be watched. Move the metadata store to PostgreSQL or MySQL.";
    const auto section = properties ? suggested_store(*properties, master->node) : std::nullopt;
    if (!section)
        return "Add the section `metadata_store` to the cluster, with `kind`, `nodes` and "
               "`password_file`. docs/databases.md has an example.";
    return fmt::format(
        "{} Write the password into a file, and add `metadata_store: {{kind: {}, nodes: {}, "
        "password_file: {}}}` to the cluster.",
        create_user(*section), kind_as_yaml(*section), nodes_as_yaml(*section),
        suggested_password_file);
}

// Failed requests

std::string correct_tls(Lack lack, std::string_view place) {
    switch (lack) {
        case Lack::authority:
            return fmt::format(
                "In {}, set `tls: {{ca_file: FILE}}` to the CA that has signed the server's "
                "certificate.",
                place);
        case Lack::server_name:
            return fmt::format(
                "In {}, add `server_name: NAME` to the keys of TLS, with a name that the server's "
                "certificate has.",
                place);
        case Lack::client_certificate:
            return fmt::format(
                "In {}, add `cert_file: FILE` and `key_file: FILE` to the keys of TLS, with a "
                "client certificate that the server trusts.",
                place);
        case Lack::valid_time:
            return "Correct the clock of the agent's host, or wait until the certificate is valid.";
        case Lack::common_protocol:
            return fmt::format(
                "Let the server offer TLS 1.2 or later, or lower `min_version` in {}.", place);
        case Lack::other_scheme:
            return "Use TLS exactly if the port speaks it: correct the scheme of the URL, the "
                   "port, or the key `tls`.";
        default:
            return fmt::format(
                "Check the keys of TLS in {}. `openssl s_client -connect HOST:PORT` shows what the "
                "server offers.",
                place);
    }
}

/// For the failures that mean the same at each kind of server.
std::string correct_connection(const Failure& failure, std::string_view place) {
    switch (failure.reason) {
        case Reason::tls:
            return correct_tls(failure.lack, place);
        case Reason::expired:
            return "Renew the server's certificate, then restart the server.";
        case Reason::too_large:
            return "The answer is above a limit of druidwatch. Check that the address leads to the "
                   "right server. If it does, report the size of your cluster to the project.";
        case Reason::unreachable:
            return "Use an address that the agent's host can resolve and reach, or run the agent "
                   "in the network of the cluster.";
        default:
            return "Check that the server runs, and open its port for the agent's host.";
    }
}

std::string remedy_at_store(const Failure& failure, const config::MetadataStore& store) {
    if (failure.reason == Reason::authentication) return remedy_for_login(store);
    if (failure.reason == Reason::not_allowed)
        return "Check `dbname` in `nodes` of the section `metadata_store`, and allow the agent's "
               "user to connect to that database.";
    if (failure.reason == Reason::tls)
        return "Check `sslmode`, `sslrootcert`, `sslcert` and `sslkey` in `nodes` and `endpoint` "
               "of the section `metadata_store`.";
    return correct_connection(failure, "the section `metadata_store`");
}

}  // namespace

std::string remedy_text(Remedy remedy, const cluster::ClusterView& view,
                        const config::Cluster& file) {
    const auto store = [&] { return file.metadata_store.value_or(config::MetadataStore()); };
    switch (remedy) {
        case Remedy::none:
        case Remedy::in_evidence:
            return {};
        case Remedy::add_zookeeper:
            return add_zookeeper(view);
        case Remedy::add_store:
            return add_store(view);
        case Remedy::add_druid:
            return view.zookeeper ? "Add `druid: {}` to the cluster."
                                  : "Add `druid: {routers: [http://HOST:8888]}` to the cluster.";
        case Remedy::list_standbys:
            return list_standbys(*view.metadata);
        case Remedy::list_processes:
            return "In the section `druid`, list each process in `coordinators`, `overlords` or "
                   "`brokers`. Or set `discovery`, so that the agent finds them.";
        case Remedy::list_historicals:
            return "Let the agent's host reach the Historicals. If discovery does not find them, "
                   "list them as `historicals` in the section `druid`.";
        case Remedy::list_balancers:
            return "In the section `druid`, add `load_balancers: [URL]` with the address that your "
                   "users query. If there is no load balancer, add `load_balancers: []`.";
        case Remedy::name_data_sources:
            return name_data_sources(*view.druid);
        case Remedy::name_failover_manager:
            return "In the section `metadata_store`, add `failover_manager: external` if another "
                   "tool or a person promotes the standby. The other values are `patroni`, "
                   "`repmgr`, and `provider` for a managed database with a standby.";
        case Remedy::allow_sample_queries:
            return "Remove `sample_queries: false` from the section `druid`.";
        case Remedy::read_config:
            return allow_in_druid("CONFIG", "CONFIG");
        case Remedy::show_storage:
            return "Let the agent read `druid.segmentCache.virtualStorage` of each Historical. Its "
                   "Druid user needs READ on CONFIG, and `druid.server.hiddenProperties` must not "
                   "hide that property.";
        case Remedy::read_data:
            return allow_in_druid("DATASOURCE", ".*") +
                   " It also shows the rows, and the specs of supervisors with their passwords.";
        case Remedy::write_query_context:
            return allow_in_druid("QUERY_CONTEXT",
                                  "queryId|bySegment|enableParallelMerge|timeout|priority|"
                                  "(use|populate)(ResultLevel)?Cache",
                                  "WRITE");
        case Remedy::grant_statistics:
            return fmt::format("On the primary, run `GRANT pg_read_all_stats TO {};`.",
                               sql_user(store()));
        case Remedy::grant_repmgr:
            return grant_repmgr(store());
        case Remedy::allow_commands:
            return std::string(allow_commands);
        case Remedy::enable_sql:
            return "Set `druid.sql.enable=true` on each Broker.";
        case Remedy::audit_in_database:
            return "Set `druid.audit.manager.type=sql` on each master.";
        case Remedy::use_http_runner:
            return "Set `druid.indexer.runner.type=httpRemote` on each Overlord.";
        case Remedy::upgrade_druid:
            return "Upgrade to Druid 32 or later.";
        case Remedy::upgrade_zookeeper:
            return "Upgrade to ZooKeeper 3.5 or later.";
        case Remedy::repair_check:
            return "The node answers the agent's other requests. Look for the error in the node's "
                   "log, and allow the request in each proxy in front of the node. If the node "
                   "works as intended, upgrade druidwatch, or report the error and the server's "
                   "version to the project.";
        case Remedy::speed_up_count:
            return "The sizes of the data sources would cost the Coordinator too much time, so the "
                   "agent does not read them. Compact small segments, or give the Coordinator more "
                   "CPU time. Until then, watch Druid's metric `segment/size`.";
        case Remedy::accept_special_request:
            return "Druid works for its users, so the agent goes on with a plain request, which "
                   "shows less. If the error names a setting of Druid or of a proxy, allow the "
                   "agent's request there. Otherwise upgrade druidwatch, or report the error and "
                   "Druid's version to the project.";
        case Remedy::accept_queries:
            return "Druid refuses these queries even in the form that a user would send. Change "
                   "the setting of Druid or of the proxy that the error names.";
        case Remedy::unblock_queries:
            return "If the block is intended, do nothing. Otherwise remove the rule from "
                   "`queryBlocklist` in the Brokers' dynamic configuration.";
        case Remedy::free_lane:
            return "The agent's queries have the priority -1, so the laning `hilo` puts them into "
                   "the lane `low`. If that lane is often full, raise "
                   "`druid.query.scheduler.laning.maxLowPercent`. Without lanes, raise "
                   "`druid.query.scheduler.numThreads`.";
        case Remedy::accept_virtual_storage:
            return "No setting closes this gap: a query of the agent could block a Historical with "
                   "virtual storage. Watch Druid's metric `query/failed/count` instead.";
    }
    std::unreachable();
}

bool is_matter_of_settings(Reason reason) {
    return cluster::probe_status_of(reason) == cluster::ProbeStatus::not_allowed ||
           reason == Reason::expired || reason == Reason::unreachable;
}

std::string remedy_text(const cluster::CheckId& asked, const Failure& failure,
                        const config::Cluster& file) {
    if (asked.check.tier == Tier::metadata)
        return remedy_at_store(failure, file.metadata_store.value_or(config::MetadataStore()));
    const bool is_of_znodes = asked.node == cluster::whole_ensemble;
    if (is_of_znodes || asked.check.tier == Tier::zookeeper) {
        if (failure.reason == Reason::authentication) return std::string(allow_znodes);
        if (failure.reason == Reason::not_allowed)
            return std::string(is_of_znodes ? allow_znodes : allow_commands);
        return correct_connection(failure, "the section `zookeeper`");
    }
    if (asked.check.tier == Tier::router && analysis::is_switched_off(&failure))
        return "Set `druid.router.managementProxy.enabled=true` on each Router.";
    return remedy_at_druid(failure, "the section `druid`");
}

std::string remedy_at_druid(const Failure& failure, std::string_view place) {
    if (failure.reason == Reason::authentication) {
        const auto login = fmt::format(
            "In {}, set `basic_auth: {{username: USER, password_file: FILE}}` to a login that "
            "Druid accepts, or use `kerberos` or `oauth2`.",
            place);
        return failure.http_status / 100 != 3
                   ? login
                   : login +
                         " For a single sign-on, put a basic authenticator first in "
                         "druid.auth.authenticatorChain. If the server redirects to HTTPS, correct "
                         "the URL instead.";
    }
    if (failure.reason != Reason::not_allowed) return correct_connection(failure, place);
    switch (failure.lack) {
        case Lack::read_state:
            return allow_in_druid("STATE", "STATE");
        case Lack::read_config:
            return allow_in_druid("CONFIG", "CONFIG");
        case Lack::read_sys_servers:
            return allow_in_druid("SYSTEM_TABLE", "servers") +
                   " The user also needs READ on STATE.";
        default:
            return "Allow the agent's requests in the proxy in front of Druid. If there is none, "
                   "give the agent's Druid user the permissions that docs/druid.md lists.";
    }
}

std::string remedy_for_login(const config::MetadataStore& store) {
    if (!store.password_file.empty())
        return "Check the password in `password_file` of the section `metadata_store`. If the "
               "database has no such user yet: " +
               create_user(store);
    return fmt::format(
        "{} Write the password into a file, and set `password_file: {}` in the section "
        "`metadata_store`.",
        create_user(store), suggested_password_file);
}

}  // namespace druidwatch::watch
