#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "cluster/druid_view.hpp"

// The questions to Druid's processes, and how their answers are read. `properties.hpp` has the
// largest of them. A status that is no answer becomes the failure that `failure_of_answer` makes.

namespace druidwatch::probes::druid {

// isLeader

/// With a slash at the end of the path, the leader would log an error.
constexpr std::string_view is_leader_path(cluster::Role role) {
    return role == cluster::Role::coordinator ? "/druid/coordinator/v1/isLeader"
                                              : "/druid/indexer/v1/isLeader";
}

/// Reads what a master says about itself: 200 {"leader":true} or 404 {"leader":false}. Both the
/// status and the body must say so, because a process without the role answers another 404, or
/// redirects.
Result<bool> parse_is_leader(int status, std::string_view body);

/// Reads `isLeader` of a role, asked through a Router. True if the node to which the Router
/// forwards says that it leads. False if that node says that it does not, or if the Router knows no
/// leader:
///
///     503 {"error":"Unable to determine destination[...]; is your coordinator/overlord running?"}
///
/// Druid 28 and older send this text with 400. If the Router knows a leader but can't reach it
/// (502), the failure is `unavailable`. If the Router forwards nothing, it is `not_allowed`.
Result<bool> parse_routed_leader(int status, std::string_view body);

// /leader

constexpr std::string_view leader_path(cluster::Role role) {
    return role == cluster::Role::coordinator ? "/druid/coordinator/v1/leader"
                                              : "/druid/indexer/v1/leader";
}

/// Reads whom a master names as the leader. The body is a URL without quotes, or empty if the
/// master knows no leader:
///
///     http://127.0.0.1:8081
Result<cluster::NamedLeader> parse_named_leader(int status, std::string_view body);

// What only the leader answers

/// Requests that only the leader answers, and only if it does its work. `proved` means that it has
/// answered one since it leads. Before that, a Coordinator is asked for `loadstatus`, because it
/// needs the segments of the metadata store for the answer. It copies all segments for each such
/// answer, so we ask this only until it has answered once.
constexpr std::string_view leader_request_path(cluster::Role role, bool proved) {
    if (role == cluster::Role::overlord) return "/druid/indexer/v1/workers";
    return proved ? "/druid/coordinator/v1/loadqueue?simple" : "/druid/coordinator/v1/loadstatus";
}

/// The time that a new leader has for this answer. `loadstatus` took 35 ms of CPU time with 500,000
/// segments that no Historical had loaded (Druid 33). It takes longer with more segments and with
/// more loaded segments, and a new leader is busy.
inline constexpr seconds first_work_within{10};

/// The most bytes of such an answer: a line for each datasource, or for each worker and its tasks.
inline constexpr std::size_t leader_request_limit = 8 << 20;

/// Reads what a master does with that request. It answers (200), redirects to the leader at
/// `location` (307), or knows no leader that works (503). A leader that can't do its work answers
/// another 5xx, which is the failure `unavailable`.
Result<cluster::LeaderRequest> parse_leader_request(int status, std::string_view body,
                                                    std::string_view location);

// The duties of the Coordinator

inline constexpr std::string_view duties_path = "/druid/coordinator/v1/duties";

inline constexpr std::string_view dynamic_configuration_path = "/druid/coordinator/v1/config";

/// Reads the duty groups of the leading Coordinator:
///
///     {"dutyGroups":[{"name":"HistoricalManagementDuties","period":"PT5S",
///                     "lastRunEnd":"2026-11-24T05:54:31.733Z","avgRunGapMillis":4996}]}
///
/// Druid before 32 does not have this path and answers 404. A group that has not run yet has no
/// `lastRunEnd`.
Result<cluster::Duties> parse_duties(int status, std::string_view body);

/// Whether the Coordinator's dynamic configuration pauses the duties: {"pauseCoordination":true}.
/// False if the answer does not say so.
bool is_paused(int status, std::string_view body);

// All processes

/// Never add a role to this path. If the role is misspelt, Druid creates a znode for it that stays,
/// such as internal-discovery/coordinator (ClusterResource.java).
inline constexpr std::string_view cluster_path = "/druid/coordinator/v1/cluster";

/// The most bytes of the answer. Each process has about 100.
inline constexpr std::size_t cluster_limit = 4 << 20;

/// Reads every process that the leading Coordinator knows:
///
///     {"broker":[{"host":"127.0.0.1","service":"druid/broker","plaintextPort":8082}],"router":[]}
///
/// The roles get the names that they have in ZooKeeper: middleManager becomes MIDDLE_MANAGER.
Result<cluster::Announcements> parse_cluster_listing(int status, std::string_view body);

/// A query for a Router whose management proxy is switched off, which is Druid's default.
inline constexpr std::string_view sys_processes_query =
    "SELECT host, plaintext_port, tls_port, server_type FROM sys.servers "
    "WHERE server_type IN ('coordinator', 'overlord', 'broker')";

/// Reads the masters and Brokers in `sys.servers`:
///
///     [{"host":"127.0.0.1","plaintext_port":8081,"tls_port":-1,"server_type":"overlord"}]
Result<cluster::Announcements> parse_sys_processes(int status, std::string_view body);

// Historicals and Brokers

/// A query for a Broker, which asks ZooKeeper or the leader before it answers. The table has every
/// server that is announced. If the Broker can't learn a server's segments, the size is 0
/// (SystemSchema.java).
inline constexpr std::string_view sys_servers_query =
    "SELECT server, server_type, curr_size FROM sys.servers "
    "WHERE server_type IN ('historical', 'broker')";

/// A path for the leading Coordinator.
inline constexpr std::string_view servers_path = "/druid/coordinator/v1/servers?simple";

/// The most bytes of either answer. Each server has 100 to 200.
inline constexpr std::size_t servers_limit = 4 << 20;

/// Reads the Historicals and Brokers that a Broker has in `sys.servers`:
///
///     [{"server":"127.0.0.1:8083","server_type":"historical","curr_size":1000},
///      {"server":"127.0.0.1:8082","server_type":"broker","curr_size":null}]
///
/// With druid.sql.planner.authorizeSystemTablesDirectly=true the user also needs READ on the
/// SYSTEM_TABLE `servers`.
Result<cluster::ServersSeen> parse_sys_servers(int status, std::string_view body);

/// Reads the Historicals among the servers that the Coordinator lists:
///
///     [{"host":"127.0.0.1:8083","type":"historical","currSize":1000}]
Result<cluster::ServersSeen> parse_coordinator_servers(int status, std::string_view body);

// Readiness and health

inline constexpr std::string_view readiness_path = "/druid/broker/v1/readiness";
inline constexpr std::string_view health_path = "/status/health";

/// Reads a Broker's readiness, asked directly or through a balancer. An empty 200 means ready. 503
/// means not ready, or that the balancer has no Broker. A 200 with a text is from another program:
/// a login page, or a maintenance page.
Result<bool> parse_readiness(int status, std::string_view body);

/// Reads `/status/health`: 200 and `true` whenever the process serves HTTP at all.
Result<bool> parse_health(int status, std::string_view body);

/// A path for a Router, which answers it from memory.
inline constexpr std::string_view brokers_of_router_path = "/druid/router/v1/brokers";

/// Reads the Brokers that a Router has for each druid.service to which it sends queries:
///
///     {"druid/broker-hot":["b1:8082"],"druid/broker-cold":[]}
///
/// The services are those in druid.router.tierToBrokerMap (TieredBrokerHostSelector.java).
Result<cluster::RouterBrokers> parse_router_brokers(int status, std::string_view body);

// SELECT 1

inline constexpr std::string_view select_one_query = "SELECT 1";

/// Reads the answer to SELECT 1. It must be one row with one column that is 1, whatever the name of
/// the column is:
///
///     [{"EXPR$0":1}]
///
/// If SQL is switched off (druid.sql.enable or druid.sql.http.enable), Druid 33 answers `405 Method
/// Not Allowed`, because it takes "sql" for the id of a query.
Result<cluster::QueryResult> parse_select_one(int status, std::string_view body);

// The version

inline constexpr std::string_view status_path = "/status";
/// The most bytes of an answer. It has a line for each loaded module.
inline constexpr std::size_t status_limit = 1 << 20;

/// Reads which version of Druid a process runs:
///
///     {"version":"33.0.0","modules":[]}
Result<std::string> parse_version(int status, std::string_view body);

}  // namespace druidwatch::probes::druid
