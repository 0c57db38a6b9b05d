#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "base/endpoint.hpp"
#include "base/time.hpp"
#include "config/data_limits.hpp"
#include "config/named_query.hpp"

namespace druidwatch::config {

/// How often a check runs: every `interval` while all is well, every `fast` once
/// something looks wrong.
struct PollInterval {
    milliseconds interval;
    milliseconds fast;

    bool operator==(const PollInterval&) const = default;
};

/// The keys of `poll`, with their defaults.
struct Poll {
    /// A new session: with one member of the ensemble each time, with every member once suspicious.
    PollInterval zookeeper_session{2s, 500ms};
    PollInterval zookeeper_member{10s, 1s};
    PollInterval database{2s, 250ms};
    /// Each check is a new session, and a login costs both sides CPU time. With one
    /// every 2 s, logins by SCRAM took half of the CPU time of the agent.
    PollInterval database_endpoint{5s, 250ms};
    PollInterval master{1s, 250ms};
    PollInterval master_slow{10s, 2s};
    PollInterval duties{15s, 2s};
    PollInterval properties{5min, 5min};
    PollInterval broker{1s, 250ms};
    PollInterval broker_query{10s, 1s};
    PollInterval broker_view{30s, 30s};
    PollInterval data_sources{1min, 1min};
    PollInterval sample_queries{30s, 30s};
    PollInterval supervisors{15s, 15s};
    PollInterval balancer{1s, 250ms};
    PollInterval router{1s, 250ms};
    PollInterval router_slow{10s, 2s};
    /// A cluster may have a thousand Historicals. A crash is known at once anyway, because the kept
    /// connection ends.
    PollInterval historical{5s, 2s};

    // These have no key in the file.

    /// A new session with a database node to which the endpoint does not lead.
    PollInterval database_login{45s, 45s};
    /// The failover manager of each database node. Patroni runs a statement for each answer.
    PollInterval failover_manager{5s, 2s};
    PollInterval patroni_config{15s, 15s};

    /// A new connection to each process of Druid.
    PollInterval new_connection{3min, 3min};
    /// Sample queries with a large answer, through each Broker.
    PollInterval large_samples{100s, 100s};
    /// The longest time between two lists of a Historical's lookups. `HistoricalProbe` decides when
    /// to ask.
    PollInterval lookups{10min, 10min};

    /// The version and the settings of each process of Druid.
    PollInterval process_settings{1h, 1h};
    /// The longest time between two reads of a configuration. `MasterProbe` decides when to ask.
    PollInterval leader_settings{10min, 10min};

    /// The row counts of one supervisor. `StatsSchedule` decides which one is asked.
    PollInterval supervisor_stats{1min, 1min};

    /// The list of Druid's processes, if ZooKeeper does not tell it.
    PollInterval processes{30s, 5s};
    /// Which Broker answers through a balancer. Many balancers take the Brokers in turn. If nobody
    /// else uses Druid, each such check is the 18th or 19th request of the agent, because it
    /// also asks for the readiness and sends queries. With a fixed even distance, always the same
    /// one of two Brokers would answer.
    PollInterval answered_by{16s, 16s};
    /// ZooKeeper's list of servers changes only when a person reconfigures it.
    PollInterval membership{5min, 5min};
    /// Latches and announcements are read this often, in case a watch is missed.
    PollInterval znodes{30s, 30s};
    /// The Coordinator's rules, and whether the Overlord has an autoscaler.
    PollInterval rules{1min, 1min};
    /// The longest time between two counts of segments. `cluster::due_data_check` decides when to
    /// count.
    PollInterval segments{2h, 2h};
    /// The longest time between two lists of tasks. `MasterProbe::ask_tasks` decides when to ask.
    PollInterval tasks{10min, 10min};

    bool operator==(const Poll&) const = default;
};

struct Global {
    milliseconds poll_timeout{2s};
    /// How long a role may have no leader. Empty: Druid's ZooKeeper session timeout plus 5 s.
    std::optional<milliseconds> failover_budget;
    Poll poll;

    bool operator==(const Global&) const = default;
};

/// Paths of PEM files; empty if not configured. Without a ca_file the agent trusts the system's
/// CAs.
struct Tls {
    std::string ca_file;
    std::string cert_file;
    std::string key_file;
    std::string server_name{};  ///< empty: the host that is asked
    bool insecure_skip_verify = false;
    bool verify_name = true;
    std::optional<int> min_version{};  ///< as TLS numbers it: 0x304 is TLS 1.3

    bool operator==(const Tls&) const = default;
};

struct Credentials {
    std::string username;
    std::string password_file;

    bool operator==(const Credentials&) const = default;
};

/// The header Authorization, with the same keys as for an HTTP client of Prometheus.
struct Authorization {
    std::string type = "Bearer";
    std::string credentials_file;

    bool operator==(const Authorization&) const = default;
};

using Labels = std::map<std::string, std::string>;

struct Proxy {
    std::string url{};  ///< may have a login; empty: no proxy
    std::string password_file{};
    std::string no_proxy{};
    bool from_environment = false;

    bool operator==(const Proxy&) const = default;
};

struct OAuth2 {
    std::string client_id;
    std::string client_secret_file;
    std::string token_url;
    std::vector<std::string> scopes;
    std::map<std::string, std::string> endpoint_params;
    std::optional<Tls> tls;
    Proxy proxy;

    bool operator==(const OAuth2&) const = default;
};

struct SigV4 {
    std::string region;
    std::string access_key;
    std::string secret_key_file;
    std::string session_token_file;
    std::string service_name = "aps";

    bool operator==(const SigV4&) const = default;
};

struct Kerberos {
    std::string principal;
    std::string keytab_file;

    bool operator==(const Kerberos&) const = default;
};

struct Header {
    std::vector<std::string> values;
    std::vector<std::string> files;  ///< with secrets

    bool operator==(const Header&) const = default;
};

/// How the agent reaches the servers of one kind: its login, TLS and a proxy.
struct Client {
    std::optional<Credentials> basic_auth;
    std::optional<Authorization> authorization;
    std::optional<Tls> tls;
    std::optional<OAuth2> oauth2{};
    std::optional<SigV4> sigv4{};
    std::optional<Kerberos> kerberos{};
    std::map<std::string, Header> http_headers{};
    Proxy proxy{};
    std::optional<bool> follow_redirects{};

    bool operator==(const Client&) const = default;
};

/// `fixed` is `static` in the file.
enum class Discovery { zookeeper, coordinator, router, dns, fixed, kubernetes };

/// Where the pods of a cluster are. An empty text means the default.
struct Kubernetes {
    std::string pod_namespace;
    std::string kubeconfig_file;
    std::string context;
    bool operator==(const Kubernetes&) const = default;
};

struct ZooKeeper {
    std::vector<Endpoint> ensemble;
    std::string base_path = "/druid";  ///< empty: the agent reads no latches and no announcements
    std::optional<Tls> tls;
    std::vector<std::string>
        admin;               ///< AdminServer URLs; `admin_of_members` finds the member of each
    bool find_admin = true;  ///< if `admin` is empty, look for AdminServers at port 8080
    bool oracle = false;     ///< two voters and an oracle: one voter may be lost
    std::optional<Credentials> digest;
    int max_outstanding_requests = 10;
    milliseconds max_latency{100};  ///< limit of the mean latency between two polls

    Discovery discovery = Discovery::fixed;
    std::string selector{};
    std::string pod_namespace{};  ///< empty: that of the section `kubernetes`
    bool operator==(const ZooKeeper&) const = default;
};

enum class DatabaseKind { postgresql, mysql };

/// One database node, written as a line of `key=value` parameters for libpq. `parameters` holds all
/// of them but host and port.
struct DatabaseTarget {
    Endpoint endpoint;
    std::map<std::string, std::string> parameters;

    bool operator==(const DatabaseTarget&) const = default;
};

/// `automatic` is `auto` in the file: the agent takes what the database shows. A `provider`
/// also keeps the standby, which nobody else can ask.
enum class ManagerKind { automatic, patroni, repmgr, external, provider };

/// What promotes a standby when the primary fails.
struct FailoverManager {
    ManagerKind kind = ManagerKind::automatic;
    int port = 8008;                  ///< of Patroni, on the host of each node
    std::vector<std::string> urls{};  ///< of Patroni, in the order of the nodes; empty: by `port`
    Client client{};
    std::string dbname{};  ///< of repmgr; empty: what the database shows

    bool operator==(const FailoverManager&) const = default;
};

struct MetadataStore {
    DatabaseKind kind = DatabaseKind::postgresql;
    std::vector<DatabaseTarget> nodes;
    std::string password_file;
    std::optional<DatabaseTarget> endpoint;
    std::string druid_user;  ///< empty: the one in the masters' properties
    milliseconds max_lag_time{30s};
    std::int64_t max_lag_bytes = 64LL << 20;
    std::int64_t max_retained_bytes = 10LL << 30;
    std::optional<FailoverManager> failover_manager{};

    Discovery discovery = Discovery::fixed;
    std::string selector{};
    std::string pod_namespace{};  ///< empty: that of the section `kubernetes`
    bool operator==(const MetadataStore&) const = default;
};

struct Druid {
    Discovery discovery = Discovery::zookeeper;
    std::vector<std::string> coordinators;  ///< base URLs, without a slash at the end
    std::vector<std::string> overlords;     ///< empty: each Coordinator is an Overlord, too
    std::vector<std::string> brokers;
    std::vector<std::string> routers;
    std::vector<std::string> historicals{};
    std::vector<std::string> load_balancers;
    Client client{.follow_redirects = false};
    std::string selector{};
    std::string pod_namespace{};              ///< empty: that of the section `kubernetes`
    std::vector<std::string> data_sources{};  ///< the agent queries each of them
    /// The entries of `data_sources` that have a limit, labels or a `*`. Those with `*` come last.
    std::vector<DataLimits> limits{};
    bool sample_queries = true;
    bool has_no_load_balancer = false;  ///< the file says so, with an empty list
    std::vector<NamedQuery> queries{};

    /// Whether discovery also finds the kinds of processes that are not listed here.
    bool finds_all_kinds() const {
        return discovery != Discovery::fixed && discovery != Discovery::dns;
    }

    bool operator==(const Druid&) const = default;
};

/// For the sections `zookeeper`, `metadata_store` and `druid`.
template <class Section>
bool has_pods(const std::optional<Section>& section) {
    return section && section->discovery == Discovery::kubernetes;
}

struct Cluster {
    std::string name;
    std::optional<ZooKeeper> zookeeper;
    std::optional<MetadataStore> metadata_store;
    std::optional<Druid> druid;
    Labels labels{};

    std::optional<Kubernetes> kubernetes{};
    std::map<std::string, std::vector<std::string>> zones{};  ///< the hosts or nodes of each
    bool has_spares = true;
    std::optional<double> objective{};  ///< of its availability, in percent

    bool asks_kubernetes() const {
        return has_pods(zookeeper) || has_pods(metadata_store) || has_pods(druid);
    }
    bool operator==(const Cluster&) const = default;
};

struct Heartbeat {
    std::string url_file;
    milliseconds interval{1min};
    Client client{};

    bool operator==(const Heartbeat&) const = default;
};

/// Changes the severity or the hold of an alert. The alert must have every label in `match` with
/// the same value. An empty `match` fits every alert.
struct Override {
    std::string alert;  ///< DruidHa and a name of the catalog, such as DruidHaReplicationLag
    std::map<std::string, std::string> match;
    std::optional<std::string> severity;
    std::optional<milliseconds> hold;
    int line = 0;  ///< where the file names the alert; `==` does not compare this
    int column = 0;

    bool operator==(const Override& other) const {
        return alert == other.alert && match == other.match && severity == other.severity &&
               hold == other.hold;
    }
};

/// An alert that fires `fires` times within `within` stays firing until nothing was wrong for
/// `calm`.
struct FlapDamping {
    int fires = 4;  ///< 2 to 100
    milliseconds within{15min};
    milliseconds calm{5min};  ///< 0: no damping, an alert always resolves at once

    bool operator==(const FlapDamping&) const = default;
};

/// A maintenance window. It is in the file, or `druidwatch maintenance` has set it.
struct Maintenance {
    std::map<std::string, std::string> match;
    WallTime from;
    WallTime to;
    /// Sorted. If there are any, it covers only the alerts that follow from their stop.
    std::vector<std::string> nodes{};
    std::string reason{};

    // These have no key in the file.

    std::string title{};   ///< what the command has named: "host data3"
    std::string author{};  ///< who has run the command
    std::string peer{};    ///< the agent that has this window; empty: this agent
    bool accepts_loss =
        false;  ///< it covers nothing, and says that what is gone at `from` may stay gone
    /// Those of `nodes` whose return ends the window. Empty once they have returned.
    std::vector<std::string> awaited{};
    std::string ended_by{};  ///< empty unless it has ended early

    bool is_open(WallTime at) const { return from <= at && at < to; }
    bool may_concern(const std::string& cluster) const {
        const auto named = match.find("druid_cluster");
        return named == match.end() || named->second == cluster;
    }
    bool operator==(const Maintenance&) const = default;
};
BOOST_DESCRIBE_STRUCT(Maintenance, (),
                      (match, from, to, nodes, reason, title, author, peer, accepts_loss, awaited,
                       ended_by))

enum class WebhookFormat { alertmanager, slack, mattermost, discord, google_chat, teams };

struct Webhook {
    std::string url_file;
    std::optional<WebhookFormat> format{};  ///< empty: the URL decides
    std::string min_severity = "warning";
    bool send_resolved = true;
    Client client{};
    milliseconds repeat_interval{4h};  ///< 0: no reminder
    Labels match{};

    bool operator==(const Webhook&) const = default;
};

struct Alerting {
    std::vector<std::string> alertmanagers;  ///< base URLs
    /// The URL by which a browser reaches Alertmanager; empty: the first of `alertmanagers`.
    std::string alertmanagers_external_url;
    Client alertmanagers_client;
    std::optional<Heartbeat> heartbeat;
    std::vector<std::string> peers;  ///< base URLs
    Client peers_client;
    std::vector<Override> overrides;
    std::vector<Maintenance> maintenance;
    FlapDamping flap_damping;
    Labels external_labels{};
    std::vector<Webhook> webhooks{};
    milliseconds resolve_delay{0};
    std::vector<std::string> maintenance_users{};  ///< of the web configuration file
    milliseconds restart_grace{5min};

    bool operator==(const Alerting&) const = default;
};

struct Storage {
    std::string path{};  ///< empty: the agent chooses the folder when it starts
    seconds retention = 24h * 90;
    std::int64_t recording_size = 256LL << 20;  ///< bytes; 0: the agent records nothing

    bool operator==(const Storage&) const = default;
};

struct Config {
    Global global;
    std::vector<Cluster> clusters;
    Alerting alerting;
    std::optional<Storage> storage;  ///< empty: the agent keeps no history

    bool operator==(const Config&) const = default;
};

}  // namespace druidwatch::config
