#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "base/result.hpp"
#include "base/shared_list.hpp"
#include "cluster/check.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"

// The answers that several kinds of Druid's processes give, and their parsers. A status that is no
// answer becomes the failure that `failure_of_answer` makes. An entry of a list that is not
// understood is left out. If no entry is understood, the answer is a failure, not an empty list.

namespace druidwatch::cluster {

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
Result<Announcements> parse_cluster_listing(int status, std::string_view body);

/// A query for a Router whose management proxy is switched off, which is Druid's default.
inline constexpr std::string_view sys_processes_query =
    "SELECT host, plaintext_port, tls_port, server_type FROM sys.servers "
    "WHERE server_type IN ('coordinator', 'overlord', 'broker', 'historical')";

/// Reads the masters, Brokers and Historicals in `sys.servers`:
///
///     [{"host":"127.0.0.1","plaintext_port":8081,"tls_port":-1,"server_type":"overlord"}]
Result<Announcements> parse_sys_processes(int status, std::string_view body);

// Historicals and Brokers

/// host:port of the servers that a Broker or the Coordinator knows, in ascending order.
struct ServersSeen {
    SharedList<std::string> historicals;
    SharedList<std::string> empty{};    ///< the Historicals without a known segment
    SharedList<std::string> brokers{};  ///< of the whole cluster; only Brokers report them
    // In the order of `historicals`. Older recordings lack both.
    SharedList<std::int64_t> bytes{};  ///< of the known segments; -1 if not reported
    SharedList<std::string> tiers{};   ///< only the Coordinator reports them
    /// The servers in the Coordinator's list that are no Historicals, such as running tasks.
    SharedList<std::string> others{};
    SharedList<int> priorities{};          ///< like `tiers`
    SharedList<std::int64_t> max_bytes{};  ///< like `tiers`; -1 if not reported

    std::int64_t bytes_at(std::size_t index) const {
        return index < bytes.size() ? bytes[index] : -1;
    }
    bool operator==(const ServersSeen&) const = default;
};
BOOST_DESCRIBE_STRUCT(ServersSeen, (),
                      (historicals, empty, brokers, bytes, tiers, others, priorities, max_bytes))

/// The sizes are left out, because they change with each new segment.
inline bool same_meaning(const ServersSeen& a, const ServersSeen& b) {
    return a.historicals == b.historicals && a.empty == b.empty && a.brokers == b.brokers;
}

std::string describe(const ServersSeen& servers);

/// A query for a Broker, which asks ZooKeeper or the leader before it answers. The table has every
/// server that is announced. If the Broker can't learn a server's segments, the size is 0
/// (SystemSchema.java).
inline constexpr std::string_view sys_servers_query =
    "SELECT server, server_type, curr_size FROM sys.servers "
    "WHERE server_type IN ('historical', 'broker')";

/// The most bytes of either answer. Each server has 100 to 200.
inline constexpr std::size_t servers_limit = 4 << 20;

/// Reads the Historicals and Brokers that a Broker has in `sys.servers`:
///
///     [{"server":"127.0.0.1:8083","server_type":"historical","curr_size":1000},
///      {"server":"127.0.0.1:8082","server_type":"broker","curr_size":null}]
///
/// With druid.sql.planner.authorizeSystemTablesDirectly=true the user also needs READ on the
/// SYSTEM_TABLE `servers`.
Result<ServersSeen> parse_sys_servers(int status, std::string_view body);

/// Reads the Historicals among the servers that the Coordinator lists:
///
///     [{"host":"127.0.0.1:8083","type":"historical","tier":"hot","priority":0,"currSize":1000}]
Result<ServersSeen> parse_coordinator_servers(int status, std::string_view body);

/// Of one entry of that list.
int priority_of(const boost::json::object& server);

// Readiness and health

inline constexpr std::string_view readiness_path = "/druid/broker/v1/readiness";
inline constexpr std::string_view health_path = "/status/health";

/// Reads a Broker's readiness, asked directly or through a balancer. An empty 200 means ready. 503
/// means not ready, or that the balancer has no Broker. A 200 with a text is from another program:
/// a login page, or a maintenance page.
Result<bool> parse_readiness(int status, std::string_view body);

inline constexpr CheckRequest broker_load_status_request{.path = "/druid/broker/v1/loadstatus",
                                                         .cost = Cost::from_memory};

/// Reads the same as `parse_readiness` from `loadstatus` of a Broker, or of a Historical:
///
///     {"inventoryInitialized":true}
///     {"cacheInitialized":true}
Result<bool> parse_load_status(int status, std::string_view body);

/// Reads `/status/health`: 200 and `true` whenever the process serves HTTP at all.
Result<bool> parse_health(int status, std::string_view body);

// SELECT 1

/// The answer to `SELECT 1`. An error is a `Failure` instead.
enum class QueryResult {
    answered,   ///< must stay first: older recordings have `true`, which is read as the first value
    sql_off,    ///< 405: a Broker got the query, and its SQL is switched off
    not_found,  ///< 404: no SQL at this address. That does not show whether a Broker got the query
};
BOOST_DESCRIBE_ENUM(QueryResult, answered, sql_off, not_found)

/// "answered", "SQL is switched off".
std::string describe(QueryResult result);

inline constexpr std::string_view select_one_query = "SELECT 1";
inline constexpr CheckRequest select_one_request{.sql = select_one_query,
                                                 .cost = Cost::from_memory};

/// Reads the answer to SELECT 1. It must be one row with one column that is 1, whatever the name of
/// the column is:
///
///     [{"EXPR$0":1}]
///
/// If SQL is switched off (druid.sql.enable or druid.sql.http.enable), Druid 33 answers `405 Method
/// Not Allowed`, because it takes "sql" for the id of a query.
Result<QueryResult> parse_select_one(int status, std::string_view body);

// The version

/// The answer has a line for each loaded module.
inline constexpr CheckRequest version_request{
    .path = "/status", .max_body = 1 << 20, .cost = Cost::from_memory};

/// Reads which version of Druid a process runs:
///
///     {"version":"33.0.0","modules":[]}
Result<std::string> parse_version(int status, std::string_view body);

}  // namespace druidwatch::cluster
