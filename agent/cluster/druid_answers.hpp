#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace druidwatch::cluster {

/// The two roles in which a master can lead. Druid elects a leader for each role, even if one
/// process has both roles.
enum class Role { coordinator, overlord };

inline constexpr std::array both_roles{Role::coordinator, Role::overlord};

std::string_view name_of(Role role);

/// The leader that a master names in its answer to `/leader`.
struct NamedLeader {
    std::string url;  ///< empty if the master knows no leader

    bool operator==(const NamedLeader&) const = default;
};

/// What a master does with a request that only the leader answers, such as `loadstatus` for a
/// Coordinator and `workers` for an Overlord. If a leader can't do its work, or a master does not
/// answer, the observation has a `Failure` instead.
struct LeaderRequest {
    enum class Fate {
        answered,    ///< it leads and works
        redirected,  ///< 307: it is a standby
        nowhere,     ///< 503: it knows no leader, or it leads and does not work yet
    };
    Fate fate = Fate::answered;
    std::string location;  ///< the header Location of the redirect; else empty

    bool operator==(const LeaderRequest&) const = default;
};

/// A group of the Coordinator's duties. Druid lists them since version 32.
struct DutyGroup {
    std::string name;
    milliseconds period{};
    std::string last_run_end;  ///< by the Coordinator's clock, as text; empty: it has not run yet
    milliseconds usual_distance{};  ///< between the starts of two runs, on average
    bool paused = false;            ///< pauseCoordination is set: runs begin and do nothing

    bool operator==(const DutyGroup&) const = default;
};

struct Duties {
    std::vector<DutyGroup> groups;
    bool are_listed = true;  ///< false before Druid 32

    bool operator==(const Duties&) const = default;
};

/// Compares the names, the periods and the pauses of the groups. The ends of their runs are left
/// out, because they change all the time; `DutyProgress` keeps them.
bool same_meaning(const Duties& a, const Duties& b);

/// The settings of a process, from `/status/properties`, without credentials. A text is empty if
/// the process does not tell the setting and Druid has no default for it.
struct DruidProperties {
    std::optional<milliseconds> session_timeout;
    std::string zookeeper;
    std::string base_path;
    std::string connect_uri;
    std::string storage_type;  ///< of the metadata store
    std::string tables_base;
    std::string discovery;            ///< curator, k8s or consul
    std::string time_zone{};          ///< user.timezone of the JVM
    milliseconds start_delay = 5min;  ///< from an election to the Coordinator's first duties
    /// The path that has the Coordinator's latch (druid.zk.paths.coordinatorPath); empty if the
    /// latch is below the base path. nullopt if the setting is a reference such as ${env:NAME},
    /// because only Druid knows its value.
    std::optional<std::string> coordinator_path{""};
    std::string host;  ///< druid.host: the host name by which it announces itself
    std::optional<int> plaintext_port;
    std::optional<int> tls_port;
    bool has_tls = false;
    std::string database_user{};  ///< druid.metadata.storage.connector.user

    bool operator==(const DruidProperties&) const = default;
};

/// What a Broker's properties say about its place among the Brokers.
struct BrokerSettings {
    std::string service;  ///< druid.service
    /// Whether it knows the segments of all tiers and data sources.
    bool watches_all = true;

    bool operator==(const BrokerSettings&) const = default;
};

/// host:port of the servers that a Broker or the Coordinator knows, in ascending order.
struct ServersSeen {
    std::vector<std::string> historicals;
    std::vector<std::string> empty{};    ///< the Historicals without a known segment
    std::vector<std::string> brokers{};  ///< of the whole cluster; only Brokers tell them

    bool operator==(const ServersSeen&) const = default;
};

/// The Broker that answered a request through a balancer.
struct AnsweredBy {
    std::string broker;  ///< host:port as it announces itself

    bool operator==(const AnsweredBy&) const = default;
};

/// The answer to `SELECT 1`. An error is a `Failure` instead.
enum class QueryResult {
    answered,   ///< must stay first: older recordings have `true`, which is read as the first value
    sql_off,    ///< 405: a Broker got the query, and its SQL is switched off
    not_found,  ///< 404: no SQL at this address. That does not show whether a Broker got the query
};

/// "answered", "SQL is switched off".
std::string_view describe(QueryResult result);

/// The Brokers that a Router knows, for each druid.service to which it sends queries.
struct RouterBrokers {
    struct Service {
        std::string name;
        std::vector<std::string> brokers;  ///< host:port, in ascending order

        bool operator==(const Service&) const = default;
    };
    std::vector<Service> services;

    bool operator==(const RouterBrokers&) const = default;
};

/// "druid/broker: b1:8082, b2:8082; druid/cold: no Broker".
std::string describe(const RouterBrokers& known);

}  // namespace druidwatch::cluster
