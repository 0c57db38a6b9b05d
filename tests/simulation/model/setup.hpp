#pragma once

#include <array>
#include <deque>

#include "simulation/model/server.hpp"

namespace druidwatch::simulation {

enum class Store { postgresql, patroni, mysql };
/// The intervals of `poll`, compared with their defaults.
enum class Pace { usual, half, twice };
/// `alerting.flap_damping`. With `early`, the second fault keeps an alert for a minute.
enum class Damping { usual, off, early };
enum class Discovery { zookeeper, fixed, coordinator, router, dns, kubernetes };
/// Which Historicals have it. Unless it is `impossible`, the processes say that they are Druid 37.
enum class VirtualStorage { impossible, none, last, all };
/// What a process answers to one request of the agent, while all other requests work.
enum class OddAnswer { error, bad_request, not_found, other_json, text, blocked };

/// The severity of the file's named query `fresh`.
enum class NamedQuery { none, warning, critical };

/// As the file and a scenario write them.
constexpr std::array<std::string_view, 3> named_query_words{"none", "warning", "critical"};
constexpr std::array<std::string_view, 6> odd_answer_words{"500",  "400",  "404",
                                                           "json", "text", "blocked"};
constexpr std::array<std::string_view, 4> storage_words{"impossible", "none", "last", "all"};
constexpr std::array<std::string_view, 3> store_words{"postgresql", "patroni", "mysql"};
constexpr std::array<std::string_view, 3> pace_words{"usual", "half", "twice"};
constexpr std::array<std::string_view, 3> damping_words{"usual", "off", "early"};
constexpr std::array<std::string_view, 6> discovery_words{"zookeeper", "static", "coordinator",
                                                          "router",    "dns",    "kubernetes"};

struct KindOfServer {
    Kind kind;
    std::string_view prefix;  ///< of the names: "m" for m1, m2 and m3
    std::uint16_t port;
    std::string_view plural;  ///< in a scenario
    /// In the agent's file. On Kubernetes, DNS has each ready pod of Druid under this name.
    std::string_view key;
};

/// In the order of `Kind`.
constexpr auto kinds_of_servers = std::to_array<KindOfServer>({
    {Kind::member, "zk", 2181, "members", "zookeeper"},
    {Kind::database, "db", 5432, "databases", "metadata_store"},
    {Kind::master, "m", 8081, "coordinators", "coordinators"},
    {Kind::overlord, "o", 8090, "overlords", "overlords"},
    {Kind::broker, "b", 8082, "brokers", "brokers"},
    {Kind::router, "r", 8888, "routers", "routers"},
    {Kind::historical, "h", 8083, "historicals", "historicals"},
    {Kind::balancer, "lb", 80, "load_balancers", "load_balancers"},
    {Kind::api_server, "api", 6443, "api_servers", "kubernetes"},
});

constexpr const KindOfServer& about(Kind kind) {
    return kinds_of_servers[static_cast<std::size_t>(kind)];
}

/// One value for each kind of server but the API server, which only `Discovery` decides.
template <class T>
struct ByKind : std::array<T, kinds_of_servers.size() - 1> {
    T& operator[](Kind kind) { return this->at(static_cast<std::size_t>(kind)); }
    T operator[](Kind kind) const { return this->at(static_cast<std::size_t>(kind)); }
};

/// How a cluster is built, and what the agent's file says about it.
struct Setup {
    /// Without members of ZooKeeper, the masters elect by a lock in Kubernetes. Without Overlords,
    /// each Coordinator has both roles.
    ByKind<std::size_t> counts{{3, 2, 2, 0, 2, 1, 3, 1}};
    bool allows_only_srvr = false;
    bool has_old_zookeeper =
        false;                   ///< 3.4: it tells no list of servers, and no counters of queues
    bool has_old_druid = false;  ///< 25: it does not list its duties
    /// Druid's session timeout. With a lock, the longest time until another master has it.
    milliseconds session_timeout = 30s;
    Store store = Store::postgresql;
    std::size_t copies = 2;  ///< of each segment, in the hot tier
    /// The last Historical has one more copy of each segment, in a tier that the Brokers ignore.
    bool has_cold_tier = false;
    bool has_free_disks = false;  ///< only then does the Coordinator replace a lost copy
    bool has_tls = false;  ///< each new HTTP connection shows a certificate; nothing is encrypted
    bool has_supervisor = false;   ///< it reads a stream into the data source
    bool shares_machines = false;  ///< zk1, db1, m1 and so on are on the machine node1
    bool is_on_kubernetes = false;
    bool has_management_proxy = true;  ///< in the Routers
    VirtualStorage virtual_storage = VirtualStorage::impossible;
    bool has_old_brokers =
        false;                  ///< as in a rolling upgrade, their version rules that storage out
    std::string odd_request{};  ///< the id of a check, or a path
    OddAnswer odd_answer = OddAnswer::error;
    bool has_sidecars = false;  ///< the processes of Druid advertise other ports, as Druid 39 can
    bool allows_merge_key = true;  ///< the agent's user may set `enableParallelMerge`

    Discovery discovery = Discovery::fixed;
    /// Whether the file has the key of this kind, if the cluster has such servers.
    ByKind<bool> has_key{{true, true, true, true, true, true, true, true}};
    bool has_second_agent = false;
    bool names_data_source = false;
    /// Of the data source `events`. 0: no limit.
    milliseconds max_age{0};
    milliseconds max_lag{0};
    bool has_critical_limits = false;
    bool has_sample_queries = true;
    NamedQuery named_query = NamedQuery::none;
    Pace pace = Pace::usual;
    milliseconds poll_timeout = 2s;
    /// Of the alerts about outages of services, and about nodes that fail often. 0: no override.
    milliseconds hold{0};
    Damping damping = Damping::usual;

    /// The manual promises times for the default settings. This is such a time for these settings.
    milliseconds stretched(milliseconds promised) const {
        return (pace == Pace::twice ? 2 : 1) * promised +
               3 * std::max<milliseconds>(0s, poll_timeout - 2s);
    }

    /// The same for the time until an alert fires.
    milliseconds alerted_within(milliseconds promised) const { return stretched(promised) + hold; }

    std::size_t count(Kind kind) const {
        return kind == Kind::api_server ? (watches_pods() ? 1 : 0) : counts[kind];
    }
    std::size_t hot_historicals() const {
        return count(Kind::historical) - (has_cold_tier ? 1 : 0);
    }
    bool has_virtual_storage(const Server& server) const {
        const bool is_last = server.index + 1 == count(Kind::historical);
        return server.kind == Kind::historical &&
               virtual_storage >= (is_last ? VirtualStorage::last : VirtualStorage::all);
    }
    bool has_zookeeper() const { return count(Kind::member) > 0; }
    bool has_separate_overlords() const { return count(Kind::overlord) > 0; }

    bool lists(Kind kind) const {
        const bool discovery_needs_it =
            kind == Kind::api_server || (kind == Kind::member && discovery == Discovery::zookeeper);
        return count(kind) > 0 && (discovery_needs_it || has_key[kind]);
    }
    bool discovers() const { return discovery != Discovery::fixed && discovery != Discovery::dns; }
    /// Whether the file tells the agent to ask these servers, by a list or by discovery.
    bool watches(Kind kind) const {
        return lists(kind) || (is_of_druid(kind) && count(kind) > 0 && discovers());
    }
    bool watches_zookeeper() const { return watches(Kind::member); }
    bool watches_pods() const { return discovery == Discovery::kubernetes; }
    /// Where users send their queries, as far as the file shows it.
    std::optional<Kind> entry_point() const;
    /// Whether the file names all that "healthy" needs: both roles and the queries.
    bool can_be_healthy() const;
};

/// The values that usually go with the discovery and the counts of `given`. For example, a file
/// with `discovery: router` lists only Routers. All other values are the defaults.
Setup usual_beside(const Setup& given);

std::deque<Server> servers_of(const Setup& setup);
Servers pointers_to(std::deque<Server>& servers);

/// The agent's configuration file. Each `edition` differs, so that a reload replaces all probes.
std::string file_of(const Setup& setup, const Servers& servers, int edition);

}  // namespace druidwatch::simulation
