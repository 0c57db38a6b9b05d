#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/boxed.hpp"
#include "base/certificate.hpp"
#include "base/shared_list.hpp"
#include "cluster/changes/change_log.hpp"
#include "cluster/changes/last_seen.hpp"
#include "cluster/discovery/server_list.hpp"
#include "cluster/druid/druid_view.hpp"
#include "cluster/evidence.hpp"
#include "cluster/metadata/metadata_view.hpp"
#include "cluster/windows/recent_failures.hpp"
#include "cluster/zookeeper/zookeeper_view.hpp"
#include "config/config.hpp"

namespace druidwatch::cluster {

/// A host on which every watched node was down, with nodes of several tiers.
struct LostHost {
    struct Node {
        Tier tier;
        std::string node;
    };

    std::vector<Node> nodes;  ///< without those that the agent has forgotten meanwhile
    bool are_all_down = false;
    EvidenceList evidence;                     ///< a line for each node, from when all were down
    std::optional<Monotonic> answers_since{};  ///< since when a node there is up again
    std::optional<Monotonic> well_since{};     ///< since when all nodes there have started
    bool by_peer = false;                      ///< only other agents reach a node there
};

/// The last normal end of a Druid process.
struct Restart {
    Monotonic ended;
    int in_a_row = 1;        ///< normal ends that have followed each other closely
    bool is_awaited = true;  ///< it has not served again since, and has not ended again
};

using Restarts = std::map<std::string, Restart, std::less<>>;  ///< by node

/// A verdict that is unknown, although no alert says why.
struct UnknownVerdict {
    std::string row;  ///< "metadata EndpointNotPrimary"
    std::string node;
    std::string text;
    Monotonic due;  ///< when somebody must be told
};

/// A check whose last request has failed, although its node works otherwise.
struct FailingCheck {
    const CheckInfo* check;
    std::string error;
    Monotonic since;  ///< the node has worked all this time
    bool keeps_failing = false;
    bool is_answered_elsewhere = false;  ///< another node has answered the check in this time
};

/// By the id of the check, and the node.
using FailingChecks = std::map<std::pair<std::string_view, std::string>, FailingCheck>;

/// Everything that is known of one cluster: plain values, each with the time of its answer.
struct ClusterView {
    std::string name;
    Boxed<ZooKeeperView> zookeeper;
    Boxed<MetadataView> metadata;
    std::optional<DruidView> druid;
    /// As configured; nullopt: derived from Druid's session timeout.
    std::optional<milliseconds> failover_budget;
    Instant started;
    /// Names and addresses that lead to the same host: what `one_name_of_host` returns for each,
    /// and the name that stands for all of them. A configuration may have addresses where Druid
    /// announces names.
    std::map<std::string, std::string> same_hosts{};
    std::map<std::string, LostHost> lost_hosts{};  ///< by the name of the host
    bool has_spares = true;                        ///< by the file
    Restarts restarts{};
    /// The nodes for which a maintenance window waits, or has waited in vain.
    SharedList<std::string> expected_back{};
    CopyOnWrite<LastSeen> last_seen{LastSeen()};
    CopyOnWrite<ChangeLog> changes{};  ///< empty until the first change
    RecentFailures recent_failures{};
    std::vector<UnknownVerdict> unknown_verdicts{};  ///< of the last evaluation
    FailingChecks failing_checks{};                  ///< of the last evaluation
    CopyOnWrite<ServerList> servers{ServerList()};
    CopyOnWrite<KubernetesView> kubernetes{};  ///< empty if the agent does not ask the API server
    CopyOnWrite<Certificates> certificates{};  ///< empty without TLS

    /// nullptr if the node is no pod.
    const Pod* pod_of(std::string_view node) const {
        return kubernetes ? kubernetes->pod_of(node) : nullptr;
    }
    /// Whether the API server says now that the node's pod is not ready.
    bool is_pod_unready(std::string_view node) const;

    /// Whether the agent has seen the primary of the metadata store end, and sees none now.
    bool has_lost_primary(Monotonic now) const {
        return metadata && metadata->interruption && !metadata->primary(now);
    }

    /// Returns the same name for every way to write one host. For a pod it is its worker. Empty if
    /// `node` is no host:port.
    std::string host_of(const std::string& node) const;
};

/// Creates the view of the configured nodes, before any of them has been asked.
ClusterView empty_view(const config::Cluster& cluster, const config::Global& global, Instant now);

/// Changes the view of the cluster `was` into that of `is`, after a reload. A node that stays (same
/// name and tier) keeps all that is known of it. Discovered nodes stay if discovery works by the
/// same means. What belongs to another ZooKeeper tree or another kind of database is dropped.
void reconfigure(ClusterView& view, const config::Cluster& was, const config::Cluster& is,
                 const config::Global& global);

/// Makes the view have exactly these members and database nodes. Those that stay keep their
/// answers.
void set_servers(ClusterView& view, ServerList servers, const config::Global& global);

/// How long a role may stay without a leader: as configured, or else Druid's session timeout plus 5
/// s.
milliseconds failover_budget(const ClusterView& view);

/// The session timeout of Druid's masters, or else Druid's default of 30 s.
milliseconds session_timeout(const ClusterView& view);

/// Sets that timeout to what ZooKeeper grants. For example, the masters ask for one hour, and
/// ZooKeeper grants 40 s by default (maxSessionTimeout). The failover budget that follows from the
/// timeout is never longer than `longest_delay_by_server`.
void follow_session_timeout(ClusterView& view);

/// Makes the address in Druid's connectURI the endpoint of the metadata store, unless the
/// configuration names one. There is none if the masters disagree, or if the agent can't ask that
/// address. Returns true if the endpoint has changed.
bool follow_connect_uri(ClusterView& view, const config::Global& global);

/// Takes Druid's database user from the first master that tells it, unless the configuration names
/// one.
void follow_database_user(ClusterView& view);

/// When the next answer becomes too old to be evidence.
std::optional<Monotonic> next_staleness(const ClusterView& view, Monotonic now);

}  // namespace druidwatch::cluster
