#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/boxed.hpp"
#include "cluster/claims.hpp"
#include "cluster/data/data_state.hpp"
#include "cluster/data/historical.hpp"
#include "cluster/druid/balancer.hpp"
#include "cluster/druid/broker.hpp"
#include "cluster/druid/master.hpp"
#include "cluster/druid/nodes_of_kind.hpp"
#include "cluster/druid/router.hpp"
#include "cluster/ingestion/arrivals.hpp"
#include "cluster/ingestion/batch_tasks.hpp"
#include "cluster/ingestion/ingestion_state.hpp"
#include "cluster/ingestion/waiting_tasks.hpp"
#include "cluster/named_queries/named_query.hpp"
#include "cluster/probe_status.hpp"

namespace druidwatch::cluster {

class QueryLog;

/// One change of the leader.
struct Failover {
    std::string from;
    std::string to;
    Instant last_proof_of_old;
    Instant first_proof_of_new;
    Instant ended;  ///< when the old leader stopped, estimated from its answers
    Instant began;  ///< when the new leader began, estimated from its answers
    /// For how long it is proved that neither of the two led. This is less than `gap` if the agent
    /// got no answer from one of them, because that one may have led meanwhile.
    Monotonic::duration proved_gap{};

    /// The time without a leader; 0 if there was none.
    Monotonic::duration gap() const;
};

/// Remembers who led in one role, and when, by the answers of all masters that have the role.
struct RoleHistory {
    static constexpr std::size_t failovers_kept = 16;

    Claims claims;                    ///< the last answers to isLeader, yes and no
    std::optional<Claim> last_proof;  ///< the newest claim to lead of `leader`
    std::string leader;  ///< the last node that was the only one to lead; empty: no node yet
    std::optional<Instant> ended;  ///< when `leader` stopped; set when it denies or does not answer
    std::vector<Failover> failovers;  ///< newest first

    /// Forgets who led last, so that the next leader does not count as a failover.
    void forget_leader() {
        leader.clear();
        last_proof.reset();
        ended.reset();
    }
};

/// A node without its answers.
struct ListedNode : Process {
    Tier tier{};                          ///< of its `NodeKind`
    std::vector<Role> roles{};            ///< of a master
    std::vector<std::string> leads_to{};  ///< of an alias: host:port of the processes, if known

    bool has(Role role) const { return std::ranges::count(roles, role) > 0; }
    bool operator==(const ListedNode&) const = default;
};
BOOST_DESCRIBE_STRUCT(ListedNode, (Process), (tier, roles, leads_to))

/// A name in a file with `discovery: dns` that has no address. A headless Service of Kubernetes has
/// none while no pod is ready. With `discovery: kubernetes`, it stands for a tier without pods.
struct UnresolvedName {
    Tier tier{};
    std::string node;         ///< name:port
    std::string error;        ///< of the last look-up; empty until the first one has ended
    bool is_certain = false;  ///< the name server has answered that there is no address

    bool operator==(const UnresolvedName&) const = default;
};
BOOST_DESCRIBE_STRUCT(UnresolvedName, (), (tier, node, error, is_certain))

/// What discovery has found besides the nodes.
struct DiscoveryState {
    /// Configured addresses that only lead to processes which are nodes by another name.
    std::vector<ListedNode> aliases;
    /// host:port of announced processes that the agent reaches only by configured addresses. An
    /// example is Druid in containers, with the agent outside of them.
    std::vector<std::string> out_of_reach;
    std::vector<UnresolvedName> unresolved;
    /// False while it is not known yet which names belong to one process. Until then, one process
    /// may be counted as two nodes.
    bool names_compared = true;
    /// False while the agent only knows the configured processes and the masters that others name
    /// as leader, but does not know yet which masters and Brokers there are besides.
    bool knows_all_masters = true;

    bool operator==(const DiscoveryState&) const = default;
};
BOOST_DESCRIBE_STRUCT(DiscoveryState, (),
                      (aliases, out_of_reach, unresolved, names_compared, knows_all_masters))

/// What is known of the Druid processes of a cluster.
struct DruidView : DiscoveryState {
    NodesOfKind<Master> masters;
    NodesOfKind<Broker> brokers;
    NodesOfKind<Balancer> balancers;
    NodesOfKind<Router> routers;
    NodesOfKind<Historical> historicals;
    CopyOnWrite<DataState> data{DataState()};
    CopyOnWrite<IngestionState> ingestion{IngestionState()};
    CopyOnWrite<WaitingTasks> waiting_tasks{WaitingTasks()};
    CopyOnWrite<BatchTasks> batch_tasks{BatchTasks()};
    std::vector<std::string>
        names_in_file;  ///< of data sources or supervisors: `druid.data_sources`
    std::vector<std::string> data_sources;  ///< for which these names stand
    std::vector<config::DataLimits> limits_in_file;
    std::vector<config::DataLimits> limits;  ///< the same, with no id of a supervisor as a name
    /// When DataLate was last violated for each data source. An evaluation leaves it here.
    std::map<std::string, Monotonic> found_late;
    std::vector<NamedQuery> named_queries;
    bool has_sample_queries = true;             ///< by the file
    std::shared_ptr<const QueryLog> query_log;  ///< nullptr while no query has failed lately
    /// Only in the views of `ok-to-stop`: the nodes whose stop it assumes.
    SharedList<std::string> assumed_stopped;
    /// The tables that any Broker has had, of the data sources that still have segments.
    CopyOnWrite<std::set<std::string>> seen_tables{std::set<std::string>()};
    bool had_workers = false;  ///< a leading Overlord has listed some
    CopyOnWrite<LostWorkers> lost_workers{LostWorkers()};
    CopyOnWrite<Arrivals> arrivals{Arrivals()};
    /// How long the election keeps a master that has died. See `follow_session_timeout`.
    milliseconds session_timeout = default_session_timeout;

    std::array<RoleHistory, 2> history;
    /// Whether the agent looks for masters or Brokers. If it finds none, their state is unknown.
    bool looks_for_masters = false;
    bool looks_for_brokers = false;

    const RoleHistory& history_of(Role role) const {
        return history[static_cast<std::size_t>(role)];
    }

    /// Records what `master` answered to isLeader, and updates the history of the role. `master`
    /// must be a node of this view. True if the answer means something else than the one before.
    bool record_claim(Master& master, Role role, Observation<bool> observation);

    /// Does the same for a Broker's tables, and updates `seen_tables` and `Broker::lacked`.
    bool record_tables(Broker& broker, Observation<Tables> observation);

    /// Updates `data_sources` and `limits`. The id of a supervisor may differ from the name of its
    /// data source.
    void resolve_names();

    /// nullptr if no entry of the file matches.
    const config::DataLimits* limits_of(std::string_view data_source) const {
        return config::limits_of(limits, data_source);
    }

    /// Whether any master has the role.
    bool has(Role role) const;

    /// The masters whose newest answer is that they lead, unless that answer is too old.
    std::vector<const Master*> claimants(Role role, Monotonic now) const;
    /// The master that leads alone; else nullptr.
    const Master* sole_leader(Role role, Monotonic now) const;

    /// What the Coordinator says about the Historical, under any of its names; else nullptr.
    const std::pair<const std::string, DataServer>* server_of(const Historical& node) const;

    /// Whether any master claims the role.
    bool is_led(Role role, Monotonic now) const;
    /// Whether any role has more than one of them.
    bool has_several_claimants(Monotonic now) const;

    /// The label of the master that the URL leads to; the URL itself if it leads to no master here.
    std::string named_by(std::string_view url) const;

    /// Since the last leader began to lead, whether it still leads or not. An answer about the
    /// leader must be of this epoch.
    Epoch term(Role role) const;

    /// The path that has the Coordinator's latch, if druid.zk.paths.coordinatorPath sets it; else
    /// empty. `base_path` is Druid's base path as the agent sees it. If it begins with a chroot,
    /// the result begins with that, too.
    std::string coordinator_path(std::string_view base_path) const;
    /// Whether any master reported where the Coordinator's latch is.
    bool reports_coordinator_path() const;

    /// druid.discovery.type, as a master reported it: "curator", "k8s" or "consul"; else empty.
    std::string_view discovery_type() const;

    /// The longest session timeout that a master asks for; nullopt if no master reported one.
    std::optional<milliseconds> wanted_session_timeout() const;

  private:
    Monotonic::duration proved_gap(Role role, std::string_view old_leader,
                                   const std::optional<TimeWithoutLead>& next) const;
};

/// Whether a node has lately answered a request that needs a login.
bool is_login_accepted(const DruidView& druid, Monotonic now);

/// Calls `visit(nodes)` for each kind of node.
template <class View, class Visit>
void for_each_kind(View& view, Visit visit) {
    visit(view.masters);
    visit(view.brokers);
    visit(view.balancers);
    visit(view.routers);
    visit(view.historicals);
}

/// The same for the kinds that are processes of Druid, which discovery finds.
template <class View, class Visit>
void for_each_process_kind(View& view, Visit visit) {
    for_each_kind(view, [&]<class Nodes>(Nodes& nodes) {
        if constexpr (!Nodes::value_type::kind.is_proxy) visit(nodes);
    });
}

}  // namespace druidwatch::cluster
