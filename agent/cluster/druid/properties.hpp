#pragma once

#include <optional>
#include <string_view>

#include <boost/json/object.hpp>

#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/check.hpp"
#include "cluster/data/data_answers.hpp"
#include "cluster/data/usable_replicas.hpp"

namespace druidwatch::cluster {

/// Druid's default of druid.zk.service.sessionTimeoutMs.
inline constexpr milliseconds default_session_timeout = 30s;

/// The settings of a process, from `/status/properties`, without credentials. A text is empty if
/// the setting is unknown (see `ShownProperties`), or if it is not set and has no default.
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
    /// latch is below the base path. nullopt if the setting is unknown.
    std::optional<std::string> coordinator_path{""};
    std::string host;                   ///< druid.host: the host name by which it announces itself
    std::optional<int> plaintext_port;  ///< in that name
    std::optional<int> tls_port;
    bool has_tls = false;
    std::string database_user{};                   ///< druid.metadata.storage.connector.user
    milliseconds coordinator_period = 1min;        ///< of the duties that manage the Historicals
    std::string default_rule{usual_default_rule};  ///< druid.manager.rules.defaultRule
    bool has_authorizer = false;                   ///< druid.auth.authorizers
    /// The Overlord runs tasks as pods, too, or starts workers itself. nullopt if that is unknown.
    std::optional<bool> runs_tasks_without_workers = false;
    bool has_audit_table = true;     ///< druid.audit.manager.type is `sql`
    bool has_remote_runner = false;  ///< druid.indexer.runner.type is `httpRemote` or `remote`
    std::optional<milliseconds> config_poll = 1min;  ///< druid.manager.config.pollDuration
    std::optional<milliseconds> rules_poll = 1min;   ///< druid.manager.rules.pollDuration
    bool is_session_timeout_unknown = false;
    std::optional<std::size_t> task_queue_size{};  ///< druid.indexer.queue.maxSize, if it is set

    bool operator==(const DruidProperties&) const = default;
};
BOOST_DESCRIBE_STRUCT(DruidProperties, (),
                      (session_timeout, zookeeper, base_path, connect_uri, storage_type,
                       tables_base, discovery, time_zone, start_delay, coordinator_path, host,
                       plaintext_port, tls_port, has_tls, database_user, coordinator_period,
                       default_rule, has_authorizer, runs_tasks_without_workers, has_audit_table,
                       has_remote_runner, config_poll, rules_poll, is_session_timeout_unknown,
                       task_queue_size))
std::string describe(const DruidProperties& properties);

/// What a Broker's properties say about its place among the Brokers.
struct BrokerSettings {
    std::string service;  ///< druid.service
    /// Whether it knows the segments of all tiers and data sources.
    bool watches_all = true;
    UsableReplicas usable{};  ///< older recordings lack it

    bool operator==(const BrokerSettings&) const = default;
};
BOOST_DESCRIBE_STRUCT(BrokerSettings, (), (service, watches_all, usable))
std::string describe(const BrokerSettings& settings);

/// The most bytes of an answer. With a class path among the JVM properties it has about 15 KB.
inline constexpr std::size_t properties_limit = 1 << 20;
inline constexpr CheckRequest properties_request{
    .path = "/status/properties", .max_body = properties_limit, .cost = Cost::from_memory};

/// Reads the settings of a process. A setting that is not set gets Druid's default.
///
///     {"druid.zk.service.host":"zk1:2181,zk2:2181","druid.zk.paths.base":"/druid"}
Result<DruidProperties> parse_properties(int status, std::string_view body);
DruidProperties properties_of(const boost::json::object& properties);

/// Reads the settings of a Broker.
///
///     {"druid.service":"druid/hot","druid.broker.segment.watchedTiers":"[\"hot\"]"}
Result<BrokerSettings> parse_broker_settings(int status, std::string_view body);

/// Removes the user, the password and all parameters that the agent does not need from a JDBC URI.
/// When in doubt about a part, removes it:
///
///     jdbc:postgresql://pg1:5432/druid?user=druid&password=secret   becomes
///     jdbc:postgresql://pg1:5432/druid
std::string without_credentials(std::string_view uri);

}  // namespace druidwatch::cluster
