#include <fmt/format.h>

#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

using Node = Databases::Node;
using Cells = std::initializer_list<std::pair<const char*, std::string>>;

/// An empty text is NULL.
net::Rows one_row(Cells cells) {
    net::Rows rows{.cells = {{}}};
    for (const auto& [column, value] : cells) {
        rows.columns.emplace_back(column);
        rows.cells.front().push_back(value.empty() ? std::nullopt : std::optional(value));
    }
    return rows;
}

std::string position_of(const Databases::Log& log) {
    return fmt::format("0/{:X}", 512 * (log[0] + log[1] + log[2]));
}

std::string system_identifier(const Server& server) {
    return server.has(Defect::other_data) ? "7002" : "7001";
}

std::string start_time(const Server& server) {
    return fmt::format("17975{}.{}", server.index, server.stops);
}

std::string uuid_of(std::size_t index) {
    return fmt::format("00000000-0000-0000-0000-{:012}", index + 1);
}

std::string gtids_of(const Node& node) {
    auto log = node.applied;
    if (node.server.has(Defect::own_transaction)) ++log[node.server.index];
    const auto text = fmt::format("{}:1-{},{}:1-{},{}:1-{}", uuid_of(0), log[0], uuid_of(1), log[1],
                                  uuid_of(2), log[2]);
    return node.server.has(Defect::other_data) ? fmt::format("{},{}:1-9", text, uuid_of(3)) : text;
}

/// The standbys that stream from the node, as rows of pg_stat_replication.
std::vector<std::string> clients_of(const World& world, const Node& node) {
    std::vector<std::string> clients;
    for (const auto& other : world.databases.nodes()) {
        if (!other.streams || &node != &world.databases.primary()) continue;
        clients.push_back(fmt::format(
            R"({{"name":"{0}","slot":"{0}","state":"streaming","sync_state":"async","replay":"{1}"}})",
            other.server.name, position_of(other.applied)));
    }
    return clients;
}

bool has_druid(const World& world, const Node& node) {
    return &world.databases.used_by_druid() == &node;
}

/// For each host with sessions at the server: how many seconds ago it used one.
std::map<std::string, long> idle_hosts(const World& world, const Server& server) {
    std::map<std::string, long> hosts;
    for (const auto kind : {Kind::master, Kind::overlord}) {
        for (const auto& master : world.druid.all(kind)) {
            if (master.database != &server) continue;
            const auto idle = (world.now - master.used_database_at) / 1s;
            auto& least = hosts.try_emplace(master.server.address, idle).first->second;
            least = std::min(least, idle);
        }
    }
    return hosts;
}

std::string age_of_write(const Node& node) { return std::to_string(node.write_waits_for / 1s); }

net::Rows account_at_postgresql(const World& world, const Server& server) {
    std::vector<std::string> hosts;
    for (const auto& [host, idle] : idle_hosts(world, server))
        hosts.push_back(fmt::format(R"("{}":{})", host, idle));
    return {{"connection_limit", "missing_rights", "activity"},
            {{server.has(Defect::connection_limit) ? "5" : "100",
              server.has(Defect::revoked_rights) ? "INSERT on druid_segments" : "",
              fmt::format("{{{}}}", fmt::join(hosts, ","))}}};
}

net::Rows waits_at_postgresql(const Node& node) {
    const bool is_locked = node.server.has(Defect::locked_tables);
    return one_row({{"pid", "812"},
                    {"verb", is_locked ? "INSERT" : "COMMIT"},
                    {"age", age_of_write(node)},
                    {"reason", is_locked ? "Lock relation" : "IO WALSync"},
                    {"blocker", is_locked ? "session 790 of the user dba (psql, active)" : ""}});
}

net::Rows activity_at_mysql(const World& world, const Node& node) {
    net::Rows rows{{"id", "host", "command", "time", "state", "beginning"}, {}};
    for (const auto& [host, idle] : idle_hosts(world, node.server))
        rows.cells.push_back({"1", host, "Sleep", std::to_string(idle), "", ""});
    if (node.write_waits_for > 0s)
        rows.cells.push_back({"812", world.server("m1").address, "Query", age_of_write(node),
                              node.server.has(Defect::locked_tables)
                                  ? "Waiting for global read lock"
                                  : "waiting for handler commit",
                              "INSERT INTO drui"});
    return rows;
}

}  // namespace

net::Rows answer_of_postgresql(const World& world, const Server& server,
                               std::string_view statement) {
    const auto& node = world.databases.nodes()[server.index];
    if (statement.starts_with("\nWITH")) return account_at_postgresql(world, server);
    if (statement.starts_with("\nSELECT pid")) return waits_at_postgresql(node);
    const auto flag = [](bool so) { return so ? "t" : "f"; };
    const auto receiver = !node.streams
                              ? ""
                              : fmt::format(R"({{"status":"streaming","timeline":{},"slot":"{}"}})",
                                            node.timeline, server.name);
    return one_row(
        {{"version", "150020"},
         {"in_recovery", flag(!node.is_writable)},
         {"system_identifier", system_identifier(server)},
         {"started", start_time(server)},
         {"address", server.address},
         {"port", "5432"},
         {"timeline", std::to_string(node.timeline)},
         {node.is_writable ? "current" : "replayed", position_of(node.applied)},
         {"received", position_of(node.received)},
         {"receiver", receiver},
         {"clients", fmt::format("[{}]", fmt::join(clients_of(world, node), ","))},
         {"slots", server.has(Defect::lost_slot) ? R"([{"name":"old","status":"lost"}])" : "[]"},
         {"synchronous", flag(server.has(Defect::waiting_commits))},
         {"waiting_commits", server.has(Defect::waiting_commits) ? R"({"sessions":3})" : ""},
         {"druid_sessions", has_druid(world, node) ? "5" : "0"},
         {"druid_origins", has_druid(world, node) ? "10.0.2.1" : ""},
         {"has_druid_user", "t"},
         {"sees_all", "t"},
         {"oldest_waiting", age_of_write(node)},
         {"has_patroni", flag(world.setup.store == Store::patroni)}});
}

net::Rows answer_of_mysql(const World& world, const Server& server, std::string_view statement) {
    const auto& node = world.databases.nodes()[server.index];
    if (statement.starts_with("SELECT VERSION()"))
        return one_row({{"version", "8.4.2"},
                        {"server_uuid", uuid_of(server.index)},
                        {"hostname", server.host},
                        {"port", "5432"},
                        {"read_only", node.is_writable ? "0" : "1"},
                        {"gtid_mode", "ON"},
                        {"executed", gtids_of(node)}});
    if (statement == "SHOW REPLICA STATUS" && !node.is_writable)
        return one_row(
            {{"Replica_IO_Running", node.streams ? "Yes" : "Connecting"},
             {"Replica_SQL_Running", "Yes"},
             {"Seconds_Behind_Source", node.streams && node.received == node.applied ? "0" : ""},
             {"Source_Host", world.databases.primary().server.host},
             {"Source_Port", "5432"}});
    if (statement.contains(" AS sessions"))
        return one_row({{"sessions", has_druid(world, node) ? "5" : "0"},
                        {"origins", has_druid(world, node) ? "10.0.2.1" : ""},
                        {"binlog_readers", std::to_string(clients_of(world, node).size())},
                        {"oldest", age_of_write(node)},
                        {"connection_limit", server.has(Defect::connection_limit) ? "5" : "0"},
                        {"process", "1"}});
    if (statement.contains(" AS beginning")) return activity_at_mysql(world, node);
    if (statement.contains(" AS holder") && server.has(Defect::locked_tables))
        return one_row({{"waiter", "812"}, {"holder", "790"}});
    return {};
}

net::HttpResponse answer_of_patroni(const World& world, const Server& server,
                                    std::string_view path) {
    if (path == "/config") return http(200, "{}");
    const auto& databases = world.databases;
    return http(
        200,
        fmt::format(
            R"({{"patroni":{{}},"state":"running","role":"{}","pause":{},"cluster_unlocked":{},)"
            R"("dcs_last_seen":{},"database_system_identifier":"{}","postmaster_start_time":"{}"}})",
            databases.nodes()[server.index].is_writable ? "primary" : "replica",
            server.has(Defect::paused_patroni), !databases.has_leader_key(),
            databases.store_seen_at() / 1s, system_identifier(server), start_time(server)));
}

}  // namespace druidwatch::simulation
