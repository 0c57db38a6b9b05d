#include "invariants/catalog.hpp"

#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>

#include <fmt/format.h>

#include "analysis/ingestion/workers.hpp"
#include "invariants/addresses.hpp"
#include "invariants/certificates.hpp"
#include "invariants/clocks.hpp"
#include "invariants/data/room.hpp"
#include "invariants/data/segments.hpp"
#include "invariants/data/sizes.hpp"
#include "invariants/degraded_nodes.hpp"
#include "invariants/ingestion/ingestion.hpp"
#include "invariants/ingestion/late_data.hpp"
#include "invariants/ingestion/tasks.hpp"
#include "invariants/ingestion/workers.hpp"
#include "invariants/intermittent/service_states.hpp"
#include "invariants/masters/master.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/metadata/druid_writes.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/node_down.hpp"
#include "invariants/pods.hpp"
#include "invariants/queries/balancer.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/queries/data_servers.hpp"
#include "invariants/queries/data_sources.hpp"
#include "invariants/queries/named_queries.hpp"
#include "invariants/queries/router.hpp"
#include "invariants/queries/samples.hpp"
#include "invariants/target_unknown.hpp"
#include "invariants/unknown_verdicts.hpp"
#include "invariants/unreachable.hpp"
#include "invariants/versions.hpp"
#include "invariants/zookeeper/zookeeper.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::ClusterView;
using cluster::Role;
using enum Severity;
using namespace rows;

// Invariants that are causes of others.
constexpr InvariantId out_of_sync{Tier::zookeeper, "LearnersOutOfSync"};
constexpr InvariantId store_lost{Tier::metadata, "ManagerStoreLost"};
constexpr InvariantId database_down{Tier::metadata, "NodeDown"};
constexpr InvariantId lag_severe{Tier::metadata, "ReplicationLagSevere"};
constexpr InvariantId endpoint_not_primary{Tier::metadata, "EndpointNotPrimary"};
constexpr InvariantId commits_stalled{Tier::metadata, "CommitsStalled"};
constexpr InvariantId writes_blocked{Tier::metadata, "WritesBlocked"};
constexpr InvariantId rights_missing{Tier::metadata, "RightsMissing"};
constexpr InvariantId standby_without_database{Tier::master, "StandbyWithoutDatabase"};
constexpr InvariantId no_master{Tier::master, "NoneServing"};
constexpr InvariantId master_down{Tier::master, "NodeDown"};
constexpr InvariantId view_diverges{Tier::broker, "ViewDiverges"};
constexpr InvariantId cut_from_data{Tier::broker, "DataServersUnreachable"};
constexpr InvariantId no_overlord{Tier::overlord, "NoLeader"};
constexpr InvariantId routes_to_dead{Tier::balancer, "RoutesToDead"};
constexpr InvariantId host_of_member{Tier::zookeeper, "HostDown"};
constexpr InvariantId host_of_database{Tier::metadata, "HostDown"};
constexpr InvariantId host_of_master{Tier::master, "HostDown"};
constexpr InvariantId host_of_broker{Tier::broker, "HostDown"};
constexpr InvariantId host_of_router{Tier::router, "HostDown"};
constexpr InvariantId host_of_historical{Tier::historical, "HostDown"};
constexpr InvariantId segments_lost{Tier::historical, "SegmentsUnavailable"};
constexpr InvariantId segments_unreadable{Tier::historical, "SegmentsUnreadable"};
constexpr InvariantId other_query_fails{Tier::cluster, "NamedQueryFails"};
constexpr InvariantId not_loaded{Tier::coordinator, "SegmentsUnavailable"};
constexpr InvariantId stuck_queue{Tier::historical, "LoadQueueStuck"};
constexpr InvariantId under_replicated{Tier::historical, "SegmentsUnderReplicated"};

/// A new Coordinator counts its segments only after druid.coordinator.startDelay, 5 min by default.
constexpr milliseconds first_count_within = 15min;

/// The functions of the invariants take only what they need, and return one verdict or several.
/// `rule<Rule>` has the same type for all of them. If the cluster does not have what a function
/// needs, there is no verdict. `Arguments` follow the facts or the view.
template <auto Rule, auto... Arguments>
Verdicts rule(const Facts& facts) {
    using Function = decltype(Rule);
    const auto& view = facts.view;
    const auto& ensemble = facts.ensemble;
    if constexpr (std::is_invocable_v<Function, const Facts&, decltype(Arguments)...>) {
        return Verdicts{Rule(facts, Arguments...)};
    } else if constexpr (std::is_invocable_v<Function, const Ensemble&>) {
        return ensemble ? Verdicts{Rule(*ensemble)} : Verdicts{};
    } else if constexpr (std::is_invocable_v<Function, const Ensemble&, Monotonic>) {
        return ensemble ? Verdicts{Rule(*ensemble, facts.now)} : Verdicts{};
    } else if constexpr (std::is_invocable_v<Function, const cluster::MetadataView&,
                                             decltype(Arguments)..., Monotonic>) {
        return Verdicts{Rule(*view.metadata, Arguments..., facts.now)};
    } else {
        return Verdicts{Rule(view, Arguments..., facts.now)};
    }
}

bool has_certificates(const ClusterView& view) { return static_cast<bool>(view.certificates); }
bool has_store(const ClusterView& view) { return static_cast<bool>(view.metadata); }
bool needs_standby(const ClusterView& view) {
    return view.metadata && !view.metadata->has_standby_at_provider();
}
bool has_endpoint(const ClusterView& view) { return view.metadata && view.metadata->endpoint; }
bool has_druid_section(const ClusterView& view) { return static_cast<bool>(view.druid); }
bool has_druid(const ClusterView& view) {
    return view.druid && (!view.druid->masters.empty() || view.zookeeper);
}
bool looks_for_druid(const ClusterView& view) {
    return view.druid && view.zookeeper && !view.zookeeper->base_path.empty();
}
bool has_masters(const ClusterView& view) { return view.druid && !view.druid->masters.empty(); }
template <Role Which>
bool has_role(const ClusterView& view) {
    return view.druid && view.druid->has(Which);
}
bool needs_masters(const ClusterView& view) {
    return has_masters(view) || (view.druid && view.druid->looks_for_masters);
}
template <Role Which>
bool needs_leader(const ClusterView& view) {
    return has_role<Which>(view) ||
           (view.druid && (view.druid->looks_for_masters || !view.druid->routers.empty()));
}
/// Without a `zookeeper` section, the latch is out of sight. On Kubernetes, a lock may take its
/// place.
template <Role Which>
bool has_latch(const ClusterView& view) {
    return has_role<Which>(view) && (view.zookeeper || !holder_of_lock(view, Which).empty());
}
bool has_brokers(const ClusterView& view) { return view.druid && !view.druid->brokers.empty(); }

bool has_balancers(const ClusterView& view) { return view.druid && !view.druid->balancers.empty(); }
bool has_routers(const ClusterView& view) { return view.druid && !view.druid->routers.empty(); }
bool names_data_sources(const ClusterView& view) {
    return view.druid && !view.druid->data_sources.empty();
}
bool has_named_queries(const ClusterView& view) {
    return view.druid && !view.druid->named_queries.empty();
}

bool needs_brokers(const ClusterView& view) {
    return has_brokers(view) || has_balancers(view) || has_routers(view) ||
           (view.druid && (view.druid->looks_for_brokers || are_brokers_missing(view)));
}
/// With a load balancer, users have another way to the Brokers, and Down tells if that fails.
bool needs_routers(const ClusterView& view) {
    if (!view.druid || has_balancers(view)) return false;
    return has_routers(view) || std::ranges::count(view.druid->unresolved, Tier::router,
                                                   &cluster::UnresolvedName::tier) > 0;
}

/// A tier's row for nodes whose whole host is down. Each tier has its own, so that a lost host
/// explains only what is missing there.
template <const InvariantId& Id>
Invariant host_down_row() {
    return {.id = Id,
            .severity = warning,
            .hold = 10s,
            .of_a_node = true,
            .of_a_host = true,
            .hides = {.its_node = true},
            .shared_runbook = "cluster/HostDown",
            .summary = "All watched nodes on a host are down.",
            .phrase = "has a host on which all watched nodes are down",
            .rule = rule<host_down, Id.tier>};
}

/// A tier's row for nodes through which a data source can't be queried. The hold outlasts the crash
/// of a data server, and the minute in which a Broker learns of a new data source.
template <Tier Which>
Invariant data_source_fails_row(std::string_view node) {
    return {.id = {Which, "DataSourceFails"},
            .severity = warning,
            .hold = 2min,
            .shortest_hold = Which == Tier::broker
                                 ? std::optional(data_sources::lacked_sources_hold)
                                 : std::nullopt,
            .longest_hold = data_sources::timeout_hold,
            .of_a_node = true,
            .because_of = Which == Tier::broker ? std::vector{data_source_down, data_queries_fail,
                                                              cut_from_data, view_diverges}
                                                : std::vector{data_source_down,
                                                              {Tier::broker, "DataSourceFails"},
                                                              data_queries_fail},
            .shared_runbook = "broker/DataSourceFails",
            .summary = fmt::format("A data source can't be queried through a {}.", node),
            .phrase = fmt::format("has a {} that fails queries of a data source", node),
            .applies_to = Which == Tier::broker ? has_brokers : names_data_sources,
            .rule = rule<data_sources::fails, Which>};
}

/// A tier's row for nodes that fail often. The hold is short, because the verdict rests on a
/// minute.
template <Tier Which>
Invariant fails_often_row(std::string_view node, std::vector<InvariantId> symptoms) {
    return {.id = {Which, "FailsOften"},
            .severity = warning,
            .hold = 10s,
            .found_after = 1min,
            .of_a_node = true,
            .shared_runbook = "cluster/FailsOften",
            .summary = fmt::format("A {} fails again and again.", node),
            .phrase = fmt::format("has a {} that fails again and again", node),
            .rule = rule<nodes_with_failures, Which>,
            .reports_failure_rate = true,
            .symptoms = std::move(symptoms)};
}

/// A tier's row for nodes that are far slower than their peers.
template <Tier Which>
Invariant node_slow_row(std::string_view node) {
    std::vector<InvariantId> causes{{Which, "NodeDown"}, {Which, "FailsOften"}};
    if (Which == Tier::historical) causes.push_back(data_queries_fail);
    return {.id = {Which, "NodeSlow"},
            .severity = warning,
            .hold = 45s,
            .found_after = 75s,
            .keep_firing = 90s,
            .of_a_node = true,
            .because_of = std::move(causes),
            .shared_runbook = "cluster/NodeSlow",
            .summary = fmt::format("A {} is far slower than the others.", node),
            .phrase = fmt::format("has a slow {}", node),
            .applies_to = samples::are_sent,
            .rule = rule<slow_nodes, Which>};
}

/// A tier's row for processes of Druid that answer only on open connections.
template <Tier Which>
Invariant new_connections_fail_row(std::string_view node) {
    return {.id = {Which, "NewConnectionsFail"},
            .severity = warning,
            .hold = 30s,
            .found_after = 30s,
            .keep_firing = 1min,
            .of_a_node = true,
            .shared_runbook = "cluster/NewConnectionsFail",
            .summary = fmt::format("A {} accepts no new connection.", node),
            .phrase = fmt::format("has a {} that accepts no new connection", node),
            .applies_to = has_druid_section,
            .rule = rule<processes_without_new_connections, Which>};
}

/// On a network that fails again and again, a standby streams for a few seconds each time. That is
/// no repair, so the alerts about the standby stay for this time.
constexpr milliseconds streams_steadily_after = 10s;

/// A tier's row for nodes that run on, but have left the cluster. A process that stops normally
/// ends its announcement first, and the hold outlasts that.
template <Tier Which>
Invariant not_announced_row(std::string_view node) {
    return {.id = {Which, "NotAnnounced"},
            .severity = warning,
            .hold = 90s,
            .of_a_node = true,
            .ends_proof_of = Which,
            .because_of = {quorum_lost, Which == Tier::broker ? no_broker : segments_lost},
            .shared_runbook = "cluster/NotAnnounced",
            .summary = fmt::format("A {} runs, but is not announced.", node),
            .phrase = fmt::format("has a {} that is not announced", node),
            .rule = rule<not_announced, Which>};
}

/// The row for critical queries is of the Brokers, so that it breaks the part `queries`.
Invariant named_query_fails_row(InvariantId id) {
    const bool is_critical = id == critical_query_fails;
    std::vector causes{quorum_lost,   no_primary,        no_master,
                       no_overlord,   no_broker,         segments_lost,
                       data_vanished, data_queries_fail, named_stream_stopped};
    if (!is_critical)
        causes.insert(causes.end(),
                      {other_stream_stopped, tasks_fail, cut_from_data, segments_unreadable});
    return {
        .id = id,
        .severity = is_critical ? critical : warning,
        .hold = cluster::default_session_timeout + 5s + data_sources::after_failover,
        .of_a_node = true,
        .because_of = std::move(causes),
        .shared_runbook = "broker/NamedQueryFails",
        .summary = "A named query fails, or has a wrong answer.",
        .phrase = "has a named query that fails",
        .impact = is_critical ? "A query that matters fails, or has a wrong answer." : "",
        .applies_to = has_named_queries,
        .rule = is_critical ? rule<named_queries::critical_fail> : rule<named_queries::others_fail>,
        .if_intermittent = {"A named query fails most of the time.",
                            "has a named query that fails most of the time"}};
}

std::vector<Invariant> of_cluster() {
    return {
        {.id = out_of_reach,
         .severity = critical,
         .hold = 15s,
         .follows_stop_of = Tier::cluster,
         .summary = "No node of a Druid cluster answers.",
         .phrase = "is out of reach",
         .rule = rule<unreachable>},
        {.id = {Tier::cluster, "CertificateExpiring"},
         .severity = warning,
         .hold = 30s,
         .looks_back = 1min,  // after a start, the handshakes come one after the other
         .summary = "A TLS certificate expires soon.",
         .phrase = "needs a new TLS certificate",
         .applies_to = has_certificates,
         .rule = rule<certificate_expiring>},
        // If somebody sets the agent's clock, the hold outlasts the next answers of all nodes.
        {.id = {Tier::cluster, "ClocksDiffer"},
         .severity = warning,
         .hold = 1min,
         .summary = "The clocks of Druid's processes differ.",
         .phrase = "has clocks that differ",
         .applies_to = has_druid_section,
         .rule = rule<clocks_differ>},
        {.id = {Tier::cluster, "VersionsDiffer"},
         .severity = warning,
         .hold = 1min,
         .found_after = upgrade_takes,
         .summary = "The versions of Druid's processes differ.",
         .phrase = "has several versions of Druid",
         .applies_to = has_druid_section,
         .rule = rule<versions_differ>},
        named_query_fails_row(other_query_fails),
    };
}

/// A database or a load balancer starts within seconds, so it may crash again before the windows
/// show a series. Its alert stays for this time, so that such a series pages once.
constexpr milliseconds next_crash_within = 20s;

// The holds are for ZooKeeper's default tickTime and syncLimit. If an ensemble has longer ones, its
// verdicts have longer holds, too.
std::vector<Invariant> of_zookeeper() {
    return {
        {.id = quorum_lost,
         .severity = critical,
         .hold = zookeeper::quorum_lost_hold,  // members reject new sessions
         .longest_hold = zookeeper::no_answer_hold,
         .follows_stop_of = Tier::zookeeper,
         .hides = {.tiers = {Tier::zookeeper, Tier::coordinator, Tier::overlord, Tier::historical,
                             Tier::ingestion}},
         .summary = "ZooKeeper can't write.",
         .phrase = "has a ZooKeeper that can't write",
         .rule = rule<zookeeper::quorum_lost>,
         .providers = providers::members,
         .if_intermittent = {"ZooKeeper fails most of the time.",
                             "has a ZooKeeper that fails most of the time"},
         .symptoms = {{Tier::zookeeper, "MemberDown"}, {Tier::zookeeper, "SessionUnusable"}}},
        {.id = {Tier::zookeeper, "QuorumAtRisk"},
         .severity = warning,
         .hold = zookeeper::quorum_at_risk_hold,
         .counts_spares = true,
         .because_of = {host_of_member},
         .summary = "If one more ZooKeeper member fails, there is no quorum.",
         .phrase = "loses its ZooKeeper quorum if one more member fails",
         .rule = rule<zookeeper::quorum_at_risk>},
        {.id = {Tier::zookeeper, "MultipleLeaders"},
         .severity = critical,
         .hold = 0s,           // they lead two ensembles
         .longest_hold = 14s,  // they lead one
         .summary = "Two ZooKeeper members lead at once.",
         .phrase = "has two ZooKeeper leaders",
         .impact = "Druid's processes may see different leaders and servers.",
         .rule = rule<zookeeper::multiple_leaders>},
        host_down_row<host_of_member>(),
        fails_often_row<Tier::zookeeper>("ZooKeeper member", {{Tier::zookeeper, "MemberDown"},
                                                              {Tier::zookeeper, "MemberNotServing"},
                                                              {Tier::zookeeper, "QuorumAtRisk"},
                                                              {Tier::zookeeper, "SessionUnusable"},
                                                              out_of_sync}),
        {.id = {Tier::zookeeper, "MemberDown"},
         .severity = warning,
         .hold = 10s,
         .of_a_node = true,
         .because_of = {host_of_member, quorum_lost},
         .hides = {.its_node = true},
         .summary = "A ZooKeeper member is down.",
         .phrase = "has a ZooKeeper member down",
         .rule = rule<zookeeper::member_down>},
        {.id = {Tier::zookeeper, "MemberNotServing"},
         .severity = warning,
         .hold = zookeeper::member_not_serving_hold,
         .of_a_node = true,
         .because_of = {quorum_lost},
         .summary = "A ZooKeeper member runs but does not serve.",
         .phrase = "has a ZooKeeper member that does not serve",
         .rule = rule<zookeeper::member_not_serving>},
        {.id = {Tier::zookeeper, "MemberForeign"},
         .severity = critical,
         .hold = 10s,
         .of_a_node = true,
         .summary = "A ZooKeeper server does not belong to the ensemble.",
         .phrase = "has a ZooKeeper server that does not belong to the ensemble",
         .impact = "Processes that connect to this server leave the cluster.",
         .rule = rule<zookeeper::member_foreign>},
        // People change the list by restarting one member after the other. Meanwhile a new member
        // is not in all lists, and a member that leaves still runs.
        {.id = {Tier::zookeeper, "MemberRemoved"},
         .severity = warning,
         .hold = 5min,
         .of_a_node = true,
         .summary = "A ZooKeeper server is not in the ensemble's list of servers.",
         .phrase = "has a ZooKeeper server that is not in the ensemble's list of servers",
         .rule = rule<zookeeper::member_removed>},
        {.id = {Tier::zookeeper, "EnsembleSizeUnsafe"},
         .severity = warning,
         .hold = 5min,
         .demands_spares = true,
         .summary = "The ZooKeeper ensemble has fewer than 3 voters, or an even number.",
         .phrase = "has a ZooKeeper ensemble of an unsafe size",
         .rule = rule<zookeeper::ensemble_size_unsafe>},
        {.id = out_of_sync,
         .severity = warning,
         .hold = zookeeper::learners_out_of_sync_hold,
         .of_a_node = true,
         .because_of = {quorum_lost},
         .summary = "A ZooKeeper member does not keep up with its leader.",
         .phrase = "has a ZooKeeper member that does not keep up",
         .rule = rule<zookeeper::learners_out_of_sync>},
        {.id = {Tier::zookeeper, "RequestsBacklogged"},
         .severity = warning,
         .hold = 1min,
         .of_a_node = true,
         .because_of = {out_of_sync},
         .summary = "Requests wait in a ZooKeeper member.",
         .phrase = "has a ZooKeeper member with a backlog",
         .rule = rule<zookeeper::requests_backlogged>},
        {.id = {Tier::zookeeper, "SessionUnusable"},
         .severity = critical,
         .hold = 10s,
         .of_a_node = true,
         .because_of = {quorum_lost},
         .summary = "A ZooKeeper member rejects new sessions.",
         .phrase = "has a ZooKeeper member that rejects sessions",
         .impact = "Users lose nothing yet, but a Druid process may connect late.",
         .rule = rule<zookeeper::session_unusable>},
        {.id = {Tier::zookeeper, "NewConnectionsFail"},
         .severity = warning,
         .hold = 30s,
         .of_a_node = true,
         .because_of = {quorum_lost},
         .hides = {.its_node = true},
         .summary = "A ZooKeeper member accepts no new connection.",
         .phrase = "has a ZooKeeper member that accepts no new connection",
         .rule = rule<zookeeper::new_connections_fail>},
        {.id = {Tier::zookeeper, "LogStalled"},
         .severity = warning,
         .hold = 15s,
         .of_a_node = true,
         .because_of = {quorum_lost},
         .summary = "A ZooKeeper member serves, but does not write its log.",
         .phrase = "has a ZooKeeper member that does not write its log",
         .rule = rule<zookeeper::log_stalled>},
        {.id = {Tier::zookeeper, "DataDiffers"},
         .severity = warning,
         .hold = 30s,
         .of_a_node = true,
         .summary = "A ZooKeeper member has other data than its leader.",
         .phrase = "has a ZooKeeper member with other data than its leader",
         .rule = rule<zookeeper::data_differs>},
    };
}

std::vector<Invariant> of_metadata() {
    std::vector<Invariant> rows{
        {.id = store_lost,
         .severity = critical,
         .hold = 5s,
         .because_of = {quorum_lost},
         .summary = "The metadata store has no primary, because Patroni can't reach its DCS (etcd, "
                    "Consul, ...).",
         .phrase = "has no metadata store primary, because Patroni can't reach its DCS",
         .rule = rule<metadata::manager_store_lost>},
        {.id = no_primary,
         .severity = critical,
         .hold = metadata::no_primary_hold,
         .keep_firing = next_crash_within,
         .follows_stop_of = Tier::metadata,
         .because_of = {store_lost},
         .hides = {.tiers = {Tier::metadata, Tier::ingestion}},
         .summary = "The metadata store has no writable primary.",
         .phrase = "has no metadata store primary",
         .rule = rule<metadata::no_primary>,
         .providers = providers::primary,
         .if_intermittent = {"The primary of the metadata store fails most of the time.",
                             "has a metadata store primary that fails most of the time"},
         .symptoms = {database_down, endpoint_not_primary, replication_broken}},
        {.id = {Tier::metadata, "SplitBrain"},
         .severity = critical,
         .hold = 0s,
         .longest_hold = metadata::longest_disagreement,
         .summary = "Two metadata store nodes are writable at once.",
         .phrase = "has two writable metadata store nodes",
         .impact = "The writes to one of the nodes will be lost.",
         .rule = rule<metadata::split_brain>},
        host_down_row<host_of_database>(),
        fails_often_row<Tier::metadata>(
            "metadata store node",
            {database_down, replication_broken, {Tier::metadata, "NoFailoverCandidate"}}),
        {.id = database_down,
         .severity = warning,
         .hold = 10s,
         .of_a_node = true,
         .because_of = {host_of_database, no_primary},
         .hides = {.its_node = true},
         .summary = "A metadata store node is down.",
         .phrase = "has a metadata store node down",
         .rule = rule<metadata::node_down>},
        {.id = replication_broken,
         .severity = warning,
         .hold = 15s,
         .keep_firing = streams_steadily_after,
         .of_a_node = true,
         .because_of = {no_primary},
         .summary = "A metadata store standby does not replicate.",
         .phrase = "has a metadata store standby that does not replicate",
         .rule = rule<metadata::replication_broken>},
        {.id = lag_severe,
         .severity = critical,
         .hold = 30s,
         .of_a_node = true,
         .follows_stop_of = Tier::metadata,
         .because_of = {replication_broken, writes_blocked},
         .summary = "A metadata store standby is far behind.",
         .phrase = "has a metadata store standby far behind",
         .impact = "Users lose nothing yet, but a failover would lose the newest writes.",
         .rule = rule<metadata::replication_lag, 10>},
        {.id = {Tier::metadata, "ReplicationLag"},
         .severity = warning,
         .hold = 30s,
         .of_a_node = true,
         .because_of = {replication_broken, lag_severe, writes_blocked},
         .summary = "A metadata store standby lags.",
         .phrase = "has a metadata store standby that lags",
         .rule = rule<metadata::replication_lag, 1>},
        {.id = {Tier::metadata, "NoFailoverCandidate"},
         .severity = warning,
         .hold = 15s,
         .keep_firing = streams_steadily_after,
         .counts_spares = true,
         .because_of = {host_of_database, no_primary, writes_blocked},
         .summary = "No metadata store standby would be promoted without data loss.",
         .phrase = "has no metadata store standby that can be promoted",
         .applies_to = needs_standby,
         .rule = rule<metadata::no_failover_candidate>},
        {.id = {Tier::metadata, "ForeignNode"},
         .severity = critical,
         .hold = 10s,
         .of_a_node = true,
         .summary = "A metadata store node has data that the primary does not have.",
         .phrase = "has a metadata store node with data that the primary does not have",
         .impact = "Druid does not see the writes that only this node has.",
         .rule = rule<metadata::foreign_node>},
        {.id = {Tier::metadata, "ErrantTransactions"},
         .severity = warning,
         .hold = 10s,
         .of_a_node = true,
         .summary = "A metadata store standby has transactions of its own.",
         .phrase = "has a metadata store standby with transactions of its own",
         .rule = rule<metadata::errant_transactions>},
        {.id = endpoint_not_primary,
         .severity = critical,
         .hold = 5s,
         .keep_firing = next_crash_within,
         .because_of = {no_primary},
         .summary = "Druid's database address does not lead to the primary.",
         .phrase = "has a database address that does not lead to the primary",
         .applies_to = has_endpoint,
         .rule = rule<metadata::endpoint_not_primary>,
         .providers = providers::none,
         .if_intermittent = {"Druid's database address fails most of the time.",
                             "has a database address that fails most of the time"},
         .pages_instead_of = no_primary},
        {.id = {Tier::metadata, "DruidOnStandby"},
         .severity = critical,
         .hold = 30s,
         .of_a_node = true,
         .because_of = {endpoint_not_primary},
         .summary = "Druid is connected to a database node that is not the primary.",
         .phrase = "has Druid connected to a standby",
         .rule = rule<metadata::druid_on_standby>},
        {.id = commits_stalled,
         .severity = critical,
         .hold = 10s,
         .summary = "Commits in the metadata store wait.",
         .phrase = "has commits that wait in the metadata store",
         .rule = rule<metadata::commits_stalled>},
        // If a timeout ends the wait, Druid tries again, and waits anew.
        {.id = writes_blocked,
         .severity = critical,
         .hold = 20s,
         .found_after = metadata::long_wait,
         .keep_firing = 20s,
         .because_of = {commits_stalled},
         .summary = "Druid's writes to the metadata store wait.",
         .phrase = "has writes that wait in the metadata store",
         .rule = rule<metadata::writes_blocked>},
        {.id = rights_missing,
         .severity = critical,
         .hold = 15s,
         .summary = "Druid's database user may not write to Druid's tables.",
         .phrase = "has a database user that may not write to Druid's tables",
         .rule = rule<metadata::rights_missing>},
        // The hold outlasts a switchover of a database that the agent does not watch.
        {.id = leader_without_database,
         .severity = critical,
         .hold = 30s,
         .because_of = {no_primary, endpoint_not_primary, commits_stalled, writes_blocked,
                        rights_missing},
         .summary = "A leader of Druid can't use the metadata store.",
         .phrase = "has a leader that can't use the metadata store",
         .applies_to = has_masters,
         .rule = rule<metadata::leader_without_database>,
         .providers = providers::none,
         .if_intermittent = {"A leader of Druid can't use the metadata store most of the time.",
                             "has a leader that can't use the metadata store most of the time"}},
        {.id = {Tier::metadata, "ConnectionLimitReached"},
         .severity = warning,
         .hold = 45s,
         .because_of = {leader_without_database, writes_blocked, commits_stalled},
         .summary = "Druid's database user has reached its connection limit.",
         .phrase = "has a database user at its connection limit",
         .rule = rule<metadata::connection_limit_reached>},
        {.id = {Tier::metadata, "NewConnectionsFail"},
         .severity = warning,
         .hold = 20s,
         .of_a_node = true,
         .because_of = {endpoint_not_primary, leader_without_database, writes_blocked},
         .hides = {.rows = {endpoint_not_primary}},
         .summary = "A metadata store node accepts no new connection.",
         .phrase = "has a metadata store node that accepts no new connection",
         .rule = rule<metadata::new_connections_fail>},
        {.id = {Tier::metadata, "RetainedWalGrowing"},
         .severity = warning,
         .hold = 1min,
         .of_a_node = true,
         .follows_stop_of = Tier::metadata,
         .because_of = {replication_broken, database_down},
         // The slot is on the primary, but the node that does not read it is a standby.
         .has_cause_on_other_node = true,
         .summary = "A replication slot retains too much WAL, or was lost.",
         .phrase = "has a replication slot that retains too much WAL",
         .rule = rule<metadata::retained_wal_growing>},
        {.id = {Tier::metadata, "FailedOver"},
         .severity = info,
         .hold = 0s,
         .looks_back = event_lasts,
         .is_event = true,
         .follows_stop_of = Tier::metadata,
         .summary = "The metadata store has a new primary.",
         .phrase = "has a new metadata store primary",
         .rule = rule<metadata::failed_over>},
    };
    for (auto& row : rows) {
        if (!row.applies_to) row.applies_to = has_store;
    }
    return rows;
}

std::vector<Invariant> of_master() {
    return {
        {.id = no_master,
         .severity = critical,
         .hold = 5s,
         .longest_hold = hang_hold,
         .follows_stop_of = Tier::master,
         .hides = {.tiers = {Tier::master, Tier::coordinator, Tier::overlord, Tier::ingestion}},
         .witnesses = {Tier::router},
         .summary = "No master answers.",
         .phrase = "has no master",
         .applies_to = needs_masters,
         .rule = rule<master::none_serving>,
         .providers = providers::none,
         .if_intermittent = {"The masters fail most of the time.",
                             "has masters that fail most of the time"}},
        host_down_row<host_of_master>(),
        fails_often_row<Tier::master>("master", {master_down,
                                                 {Tier::coordinator, "NoStandby"},
                                                 {Tier::overlord, "NoStandby"},
                                                 {Tier::coordinator, "StandbyNotCandidate"},
                                                 {Tier::overlord, "StandbyNotCandidate"},
                                                 {Tier::coordinator, "RedirectBroken"},
                                                 {Tier::overlord, "RedirectBroken"},
                                                 {Tier::router, "NoLeaderRoute"}}),
        {.id = master_down,
         .severity = warning,
         .hold = 10s,
         .of_a_node = true,
         .because_of = {host_of_master, no_master},
         .hides = {.rows = {{Tier::master, "ConfigurationDiverges"}}, .its_node = true},
         .summary = "A master is down.",
         .phrase = "has a master down",
         .applies_to = has_masters,
         .rule = rule<processes_down, Tier::master>},
        new_connections_fail_row<Tier::master>("master"),
        {.id = standby_without_database,
         .severity = warning,
         .hold = 30s,
         .of_a_node = true,
         .because_of = {leader_without_database},
         .summary = "A standby master does not reach the metadata store.",
         .phrase = "has a standby master that does not reach the metadata store",
         .applies_to = has_masters,
         .rule = rule<metadata::standby_without_database>},
        {.id = {Tier::master, "ConfigurationDiverges"},
         .severity = critical,
         .hold = 1min,
         .shortest_hold = master::diverging_leaders_hold,
         .summary = "Masters are configured for different clusters.",
         .phrase = "has masters that are configured for different clusters",
         .impact = "After a failover, Druid may lose its tasks and segments.",
         .applies_to = has_masters,
         .rule = rule<master::configuration_diverges>},
        {.id = {Tier::master, "NoneFound"},
         .severity = warning,
         .hold = 1min,
         .because_of = {no_master},
         .summary = "ZooKeeper has no master of Druid.",
         .phrase = "has no master in ZooKeeper",
         .applies_to = looks_for_druid,
         .rule = rule<master::none_found>},
        {.id = {Tier::master, "HostIsLocalhost"},
         .severity = warning,
         .hold = 15s,
         .summary = "A Druid process announces itself as localhost.",
         .phrase = "has processes that announce themselves as localhost",
         .applies_to = has_druid,
         .rule = rule<host_is_localhost>},
    };
}

/// The rows that both roles of a master have.
template <Role Which>
std::vector<Invariant> of_role() {
    const auto tier = tier_of(Which);
    const auto named = display_name(Which);  // "Coordinator"
    constexpr bool is_coordinator = Which == Role::coordinator;
    const InvariantId no_leader{tier, "NoLeader"};
    const InvariantId several{tier, "MultipleLeaders"};
    const InvariantId unhealthy{tier, "LeaderUnhealthy"};
    const InvariantId not_initialized{tier, "LeaderNotInitialized"};
    const InvariantId not_candidate{tier, "StandbyNotCandidate"};
    std::vector<Invariant> rows{
        {.id = no_leader,
         .severity = critical,
         .hold = 35s,
         .shortest_hold = role::without_masters,
         .waits_for_failover = true,
         .follows_stop_of = tier,
         .because_of = {quorum_lost, no_primary, no_master, not_initialized, unhealthy},
         .hides = {.tiers = {tier, is_coordinator ? Tier::historical : Tier::ingestion},
                   .rows =
                       is_coordinator ? std::vector{view_diverges} : std::vector<InvariantId>()},
         .witnesses = {Tier::router},
         .summary = fmt::format("No {} leads.", named),
         .phrase = fmt::format("has no leading {}", named),
         .applies_to = needs_leader<Which>,
         .rule = rule<role::no_leader, Which>,
         .providers = providers::leader,
         .if_intermittent = {fmt::format("The leading {} fails most of the time.", named),
                             fmt::format("has a leading {} that fails most of the time", named)},
         .symptoms = {unhealthy, not_initialized, master_down, {Tier::router, "NoLeaderRoute"}}},
        {.id = several,
         .severity = critical,
         .hold = 1s,
         .keep_firing = 5min,
         .summary = fmt::format("Two {}s lead at once.", named),
         .phrase = fmt::format("has two leading {}s", named),
         .impact = "Tasks may fail, and queries may lack data.",
         .rule = rule<role::multiple_leaders, Which>},
        {.id = unhealthy,
         .severity = critical,
         .hold = 35s,
         .waits_for_failover = true,
         .of_a_node = true,
         .because_of = {quorum_lost, no_master},
         .summary = fmt::format("The leading {} does not answer.", named),
         .phrase = fmt::format("has a leading {} that does not answer", named),
         .rule = rule<role::leader_unhealthy, Which>,
         .pages_instead_of = no_leader},
        {.id = not_initialized,
         .severity = critical,
         .hold = 35s,
         .waits_for_failover = true,
         .of_a_node = true,
         .because_of = {no_primary, leader_without_database},
         .summary = fmt::format("The leading {} does not do its work.", named),
         .phrase = fmt::format("has a leading {} that does not work", named),
         .rule = rule<role::leader_not_initialized, Which>,
         .pages_instead_of = no_leader},
        {.id = {tier, "LeadersDisagree"},
         .severity = warning,
         .hold = 30s,
         .because_of = {quorum_lost, several},
         .summary = "Masters name different leaders.",
         .phrase = fmt::format("has masters that name different {}s", named),
         .rule = rule<role::leaders_disagree, Which>},
        {.id = {tier, "LatchMismatch"},
         .severity = warning,
         .hold = 30s,
         .because_of = {several, quorum_lost},
         .hides = {.rows = {{tier, "LeadersDisagree"}}},
         .summary = "The leader does not hold the latch.",
         .phrase = fmt::format("has a leading {} without the latch", named),
         .applies_to = has_latch<Which>,
         .rule = rule<role::latch_mismatch, Which>},
        {.id = {tier, "RedirectBroken"},
         .severity = warning,
         .hold = 30s,
         .of_a_node = true,
         .because_of = {no_leader, quorum_lost, {tier, "LatchMismatch"}},
         .summary = "A standby does not redirect to the leader.",
         .phrase = fmt::format("has a standby {} that does not redirect", named),
         .rule = rule<role::redirect_broken, Which>},
        {.id = {tier, "NoStandby"},
         .severity = warning,
         .hold = 15s,
         .counts_spares = true,
         .because_of = {no_leader, several, host_of_master, master_down, not_candidate,
                        standby_without_database},
         .summary = "No standby can take over from the leader.",
         .phrase = fmt::format("has no standby {}", named),
         .rule = rule<role::no_standby, Which>},
        {.id = not_candidate,
         .severity = warning,
         .hold = 1min,
         .shortest_hold = role::without_lock_hold,
         .of_a_node = true,
         .because_of = {quorum_lost},
         .summary = "A standby takes no part in the election, so it can't take over.",
         .phrase = fmt::format("has a standby {} that can't take over", named),
         .rule = rule<role::standby_not_candidate, Which>},
        {.id = {tier, "LeaderFlapping"},
         .severity = warning,
         .hold = 0s,
         .looks_back = role::flapping_within,
         .is_event = true,
         .follows_stop_of = tier,
         .because_of = {quorum_lost, no_primary},
         .summary = "The masters hold too many elections.",
         .phrase = fmt::format("elects its leading {} too often", named),
         .rule = rule<role::leader_flapping, Which>},
        {.id = {tier, "FailoverSlow"},
         .severity = warning,
         .hold = 0s,
         .looks_back = event_lasts,
         .is_event = true,
         .because_of = {quorum_lost, no_primary},
         .summary = "A failover took too long.",
         .phrase = fmt::format("had a slow failover of its {}", named),
         .rule = rule<role::failover_slow, Which>},
        {.id = {tier, "FailedOver"},
         .severity = info,
         .hold = 0s,
         .looks_back = event_lasts,
         .is_event = true,
         .follows_stop_of = tier,
         .summary = "Another master says that it leads now.",
         .phrase = fmt::format("has a new leading {}", named),
         .rule = rule<role::failed_over, Which>},
    };
    for (auto& row : rows) {
        if (!row.applies_to) row.applies_to = has_role<Which>;
        row.compares_nodes = true;
    }
    return rows;
}

std::vector<Invariant> of_coordinator() {
    auto rows = of_role<Role::coordinator>();
    rows.push_back({.id = {Tier::coordinator, "DutiesStale"},
                    .severity = warning,
                    .hold = 0s,
                    .longest_hold = role::no_duties_hold,
                    .looks_back = 15min,  // it takes minutes to see that no duty finishes
                    .of_a_node = true,
                    .because_of = {no_primary, leader_without_database, writes_blocked},
                    .summary = "The Coordinator's duties do not finish.",
                    .phrase = "has a Coordinator whose duties do not finish",
                    .applies_to = has_role<Role::coordinator>,
                    .compares_nodes = true,
                    .rule = rule<role::duties_stale, Role::coordinator>});
    rows.push_back({.id = not_loaded,
                    .severity = warning,
                    .hold = 12min,
                    .shortest_hold = data::full_tier_hold,
                    .waits_for_new_leader = first_count_within,
                    .because_of = {segments_lost,
                                   data_vanished,
                                   {Tier::coordinator, "DutiesStale"},
                                   stuck_queue},
                    .summary = "Segments are not loaded, so queries return less data.",
                    .phrase = "has segments that are not loaded",
                    .applies_to = has_role<Role::coordinator>,
                    .rule = rule<data::segments_not_loaded>});
    rows.push_back({.id = {Tier::coordinator, "CoordinationPaused"},
                    .severity = warning,
                    .hold = 2h,
                    .hides = {.rows = {segments_lost, not_loaded, under_replicated}},
                    .summary = "The Coordinator is paused, and loads no segments.",
                    .phrase = "has a paused Coordinator",
                    .applies_to = has_role<Role::coordinator>,
                    .rule = rule<data::coordination_paused>});
    return rows;
}

/// A lag near its limit crosses it in both directions, so the alert waits at both ends.
Invariant data_late_row(InvariantId id) {
    const bool is_critical = id == critical_data_late;
    std::vector causes{quorum_lost,         no_primary,     leader_without_database,
                       writes_blocked,      rights_missing, no_master,
                       no_overlord,         no_workers,     lost_supervisor,
                       named_stream_stopped};
    if (!is_critical)
        causes.insert(causes.end(), {other_stream_stopped, not_published, critical_data_late});
    return {.id = id,
            .severity = is_critical ? critical : warning,
            .hold = 1min,
            .found_after = 1min,  // the shortest limit that works
            .keep_firing = 5min,
            .of_a_node = true,
            .of_a_data_source = true,
            .because_of = std::move(causes),
            .has_cause_on_same_node = true,
            .shared_runbook = "ingestion/DataLate",
            .summary = is_critical ? "The newest rows of an important data source are late."
                                   : "The newest rows of a data source are late.",
            .phrase = "has a data source whose newest rows are late",
            .impact = "Queries miss the newest rows.",
            .applies_to = has_druid_section,
            .rule = is_critical ? rule<late_data::critical> : rule<late_data::warning>};
}

std::vector<Invariant> of_overlord() {
    auto rows = of_role<Role::overlord>();
    // The hold leaves time to restart the only worker.
    rows.push_back({.id = no_workers,
                    .severity = critical,
                    .hold = 2min,
                    .because_of = {quorum_lost},
                    .summary = "The Overlord has lost all its workers.",
                    .phrase = "has no workers for its tasks",
                    .impact = "No task runs.",
                    .rule = rule<ingestion::no_workers>});
    rows.push_back({.id = {Tier::overlord, "NoWorkersEnabled"},
                    .severity = warning,
                    .hold = 2min,
                    .because_of = {quorum_lost},
                    .summary = "No worker of the Overlord takes new tasks.",
                    .phrase = "has no enabled worker",
                    .rule = rule<ingestion::no_workers_enabled>});
    rows.push_back({.id = lost_worker,
                    .severity = warning,
                    .hold = 20s,
                    .found_after = worker_silent_after,
                    .because_of = {quorum_lost, no_workers},
                    .summary = "The Overlord can't reach a worker.",
                    .phrase = "has a worker that the Overlord can't reach",
                    .rule = rule<ingestion::worker_unreachable>});
    rows.push_back({.id = tasks_wait,
                    .severity = warning,
                    .hold = 20s,
                    .found_after = ingestion::task_starts_within,
                    .looks_back = ingestion::task_starts_within + 30s,
                    .because_of = {quorum_lost, no_primary, leader_without_database, writes_blocked,
                                   no_workers, lost_worker},
                    .summary = "Tasks do not start, or the Overlord refuses them.",
                    .phrase = "has tasks that do not start",
                    .rule = rule<ingestion::tasks_not_started>});
    // After an outage of the Overlord or the metadata store, tasks go on within the hold.
    rows.push_back({.id = tasks_fail,
                    .severity = warning,
                    .hold = 1min,
                    .found_after = cluster::BatchTasks::fails_for,
                    .looks_back = 10min,  // after a start, the next task must fail first
                    .because_of = {quorum_lost, no_primary, leader_without_database, writes_blocked,
                                   rights_missing, no_master, no_overlord, no_workers, lost_worker,
                                   tasks_wait},
                    .summary = "The batch tasks of several data sources keep failing.",
                    .phrase = "has batch tasks that keep failing",
                    .applies_to = has_role<Role::overlord>,
                    .rule = rule<ingestion::tasks_fail>});
    rows.push_back(
        {.id = not_published,
         .severity = warning,
         .hold = 5s,
         .of_a_node = true,
         .of_a_data_source = true,
         .because_of = {no_primary, leader_without_database, writes_blocked, rights_missing},
         .summary = "The tasks of a stream read rows, but do not publish them.",
         .phrase = "has a stream whose rows are not published",
         .rule = rule<ingestion::rows_not_published>});
    rows.push_back({.id = not_kept,
                    .severity = warning,
                    .hold = 5s,
                    .found_after = cluster::KeptRows::answers_for_proof * 1min,
                    .of_a_node = true,
                    .of_a_data_source = true,
                    .summary = "The tasks of a stream read rows, but keep none.",
                    .phrase = "has a stream whose rows are not kept",
                    .rule = rule<ingestion::rows_not_kept>});
    rows.push_back(
        {.id = {Tier::overlord, "StreamUnreachable"},
         .severity = warning,
         .hold = 5s,
         .found_after = cluster::stopped_after,
         .looks_back = cluster::stopped_after,  // after a start, the tasks must move first
         .of_a_node = true,
         .of_a_data_source = true,
         // The supervisor also needs the metadata store to compute the lag.
         .because_of = {no_primary, leader_without_database, writes_blocked, rights_missing},
         .summary = "The Overlord has lost contact with a stream, but its tasks read on.",
         .phrase = "has a stream that the Overlord can't reach",
         .rule = rule<ingestion::stream_unreachable>});
    rows.push_back(
        {.id = other_stream_stopped,
         .severity = warning,
         .hold = 5s,
         .found_after = cluster::stopped_after,
         .of_a_node = true,
         .of_a_data_source = true,
         .because_of = {quorum_lost, no_primary, leader_without_database, writes_blocked,
                        rights_missing, no_master, no_overlord, no_workers, named_stream_stopped},
         .shared_runbook = "ingestion/IngestionStopped",
         .summary = "A stream is not ingested.",
         .phrase = "has a stream that is not ingested",
         .rule = rule<ingestion::others_stopped>});
    rows.push_back(data_late_row(data_late));
    return rows;
}

std::vector<Invariant> of_ingestion() {
    return {
        {.id = named_stream_stopped,
         .severity = critical,
         .hold = 5s,
         .found_after = cluster::stopped_after,
         .of_a_node = true,
         .of_a_data_source = true,
         .because_of = {quorum_lost, no_primary, leader_without_database, writes_blocked,
                        rights_missing, no_master, no_overlord, no_workers},
         .summary = "The stream of an important data source is not ingested.",
         .phrase = "has a stream that is not ingested",
         .rule = rule<ingestion::named_stopped>},
        data_late_row(critical_data_late),
        // Within the hold, the agent asks whether somebody has terminated the supervisor.
        {.id = lost_supervisor,
         .severity = critical,
         .hold = 30s,
         .of_a_node = true,
         .of_a_data_source = true,
         .summary = "A supervisor is gone since an election.",
         .phrase = "has lost a supervisor in an election",
         .rule = rule<ingestion::supervisor_lost>},
    };
}

std::vector<Invariant> of_historical() {
    return {
        {.id = segments_lost,
         .severity = critical,
         .hold = 15s,
         .waits_for_new_leader = first_count_within,
         .follows_stop_of = Tier::historical,
         .summary = "Segments were lost with a Historical that had their only replica, so "
                    "queries return less data.",
         .phrase = "lacks segments that were lost with a Historical",
         .applies_to = has_role<Role::coordinator>,
         .rule = rule<data::segments_lost>},
        {.id = data_vanished,
         .severity = critical,
         .hold = 5s,
         .found_after = cluster::SizeHistory::confirmed_after,
         .summary = "The cluster has lost nearly all its data.",
         .phrase = "has lost nearly all its data",
         .applies_to = has_role<Role::coordinator>,
         .rule = rule<data::data_vanished>},
        // Historicals drop one data source after the other, so DataVanished may come a bit later.
        {.id = data_source_shrank,
         .severity = warning,
         .hold = 45s,
         .longest_hold = data_sources::timeout_hold,
         .found_after = cluster::SizeHistory::confirmed_after,
         .of_a_data_source = true,
         .because_of = {data_vanished, data_source_down},
         .summary = "A data source has lost most of its data.",
         .phrase = "has a data source that has lost most of its data",
         .applies_to = has_role<Role::coordinator>,
         .rule = rule<data::data_source_shrank>},
        {.id = under_replicated,
         .severity = warning,
         .hold = 15min,
         .shortest_hold = data::unloaded_replicas_hold,
         .waits_for_new_leader = first_count_within,
         .follows_stop_of = Tier::historical,
         .because_of = {segments_lost, {Tier::historical, "NodeDown"}, stuck_queue},
         .summary = "Segments have fewer replicas than the load rules demand.",
         .phrase = "has segments with too few replicas",
         .applies_to = has_role<Role::coordinator>,
         .rule = rule<data::under_replicated>},
        {.id = stuck_queue,
         .severity = warning,
         .hold = 20s,
         .found_after = cluster::queue_stuck_after,
         .looks_back = cluster::queue_stuck_after + 1min,
         .ends_proof_of = Tier::historical,
         .because_of = {quorum_lost, segments_lost, {Tier::historical, "NodeDown"}},
         .summary = "A Historical loads none of the segments that wait for it.",
         .phrase = "has a Historical that loads no segments",
         .applies_to = has_role<Role::coordinator>,
         .rule = rule<data::load_queue_stuck>},
        {.id = {Tier::historical, "TierFull"},
         .severity = warning,
         .hold = 15min,
         .summary = "A tier of Historicals is nearly full.",
         .phrase = "has a tier of Historicals that is nearly full",
         .applies_to = has_role<Role::coordinator>,
         .rule = rule<data::tier_full>},
        {.id = {Tier::historical, "NoRoomToHeal"},
         .severity = warning,
         .hold = 15min,
         .follows_stop_of = Tier::historical,
         .because_of = {{Tier::historical, "TierFull"}, {Tier::historical, "NodeDown"}},
         .summary = "The other Historicals have no room for the segments of a lost Historical.",
         .phrase = "has no room for the segments of a lost Historical",
         .applies_to = has_role<Role::coordinator>,
         .rule = rule<data::no_room_to_heal>},
        host_down_row<host_of_historical>(),
        fails_often_row<Tier::historical>("Historical", {{Tier::historical, "NodeDown"}}),
        {.id = {Tier::historical, "NodeDown"},
         .severity = warning,
         .hold = 10s,
         .of_a_node = true,
         .because_of = {host_of_historical, segments_lost},
         .hides = {.its_node = true},
         .summary = "A Historical is down.",
         .phrase = "has a Historical down",
         .rule = rule<processes_down, Tier::historical>},
        not_announced_row<Tier::historical>("Historical"),
        {.id = segments_unreadable,
         .severity = warning,
         .hold = cluster::default_session_timeout + samples::warning_after_session,
         .of_a_node = true,
         .ends_proof_of = Tier::broker,
         .because_of = {data_queries_fail},
         .summary = "A Historical is ready, but fails queries of its segments.",
         .phrase = "has a Historical that fails queries",
         .applies_to = samples::are_sent,
         .rule = rule<data_servers::segments_unreadable>},
        {.id = {Tier::historical, "QueriesTimeOut"},
         .severity = warning,
         .hold = data_sources::timeout_hold,
         .shortest_hold = data_servers::large_answers_hold,
         .of_a_node = true,
         .ends_proof_of = Tier::broker,
         .because_of = {data_queries_fail, {Tier::historical, "NodeSlow"}},
         .has_cause_on_same_node = true,
         .summary = "Queries time out at a Historical or a task.",
         .phrase = "has a Historical or a task at which queries time out",
         .applies_to = samples::are_sent,
         .rule = rule<data_servers::queries_time_out>},
        node_slow_row<Tier::historical>("Historical"),
        new_connections_fail_row<Tier::historical>("Historical"),
        {.id = {Tier::historical, "LookupMissing"},
         .severity = warning,
         .hold = data_servers::lookup_hold,
         .longest_hold = data_servers::loading_lookup_hold,
         .of_a_node = true,
         .because_of = {{Tier::historical, "NodeDown"}},
         .summary = "A Historical lacks a lookup that the others have.",
         .phrase = "has a Historical that lacks a lookup",
         .applies_to = has_druid_section,
         .rule = rule<data_servers::lookup_missing>},
    };
}

std::vector<Invariant> of_broker() {
    return {
        {.id = no_broker,
         .severity = critical,
         .hold = broker::none_serving_hold,
         .longest_hold = hang_hold,
         .follows_stop_of = Tier::broker,
         .hides = {.tiers = {Tier::broker, Tier::balancer},
                   .rows = {no_router,
                            {Tier::router, "NoBrokerRoute"},
                            {Tier::router, "DataSourceFails"}}},
         .witnesses = {Tier::router, Tier::balancer},
         .summary = "No Broker serves.",
         .phrase = "has no serving Broker",
         .applies_to = needs_brokers,
         .compares_nodes = true,
         .rule = rule<broker::none_serving>,
         .providers = providers::brokers,
         .if_intermittent = {"The Brokers fail most of the time.",
                             "has Brokers that fail most of the time"},
         .symptoms = {{Tier::broker, "NodeDown"},
                      cut_from_data,
                      {Tier::broker, "QueryFails"},
                      {Tier::broker, "NoRedundancy"},
                      balancer_down,
                      routes_to_dead,
                      no_router,
                      {Tier::router, "NoBrokerRoute"}}},
        {.id = data_queries_fail,
         .severity = critical,
         .hold = cluster::default_session_timeout + samples::page_after_session,
         .because_of = {quorum_lost, segments_lost},
         .summary = "Queries of real data fail through most Brokers.",
         .phrase = "fails queries of real data",
         .applies_to = samples::are_sent,
         .rule = rule<samples::data_queries_fail>},
        {.id = data_source_down,
         .severity = critical,
         .hold = cluster::default_session_timeout + 5s + data_sources::after_failover,
         .shortest_hold = data_sources::lost_tables_hold,
         .longest_hold = data_sources::timeout_hold,
         .of_a_data_source = true,
         .because_of = {no_broker, segments_lost, data_vanished, data_queries_fail},
         .hides = {.rows = {critical_query_fails, other_query_fails}},
         .summary = "A data source can't be queried through any Broker.",
         .phrase = "has a data source that can't be queried",
         .impact = "Queries of a data source fail.",
         .applies_to = needs_brokers,
         .rule = rule<data_sources::down>},
        named_query_fails_row(critical_query_fails),
        host_down_row<host_of_broker>(),
        fails_often_row<Tier::broker>("Broker", {{Tier::broker, "NodeDown"},
                                                 {Tier::broker, "NotReady"},
                                                 {Tier::broker, "QueryFails"},
                                                 {Tier::broker, "NoRedundancy"},
                                                 routes_to_dead,
                                                 {Tier::router, "NoBrokerRoute"}}),
        {.id = {Tier::broker, "NoRedundancy"},
         .severity = warning,
         .hold = 15s,
         .counts_spares = true,
         .because_of = {host_of_broker, no_broker},
         .summary = "Druid has no spare Broker.",
         .phrase = "has one serving Broker left",
         .applies_to = has_brokers,
         .compares_nodes = true,
         .rule = rule<broker::no_redundancy>},
        {.id = {Tier::broker, "NodeDown"},
         .severity = warning,
         .hold = 10s,
         .of_a_node = true,
         .because_of = {host_of_broker, no_broker},
         .hides = {.its_node = true},
         .summary = "A Broker is down.",
         .phrase = "has a Broker down",
         .applies_to = has_brokers,
         .rule = rule<processes_down, Tier::broker>},
        {.id = {Tier::broker, "NotReady"},
         .severity = warning,
         .hold = 1min,
         .of_a_node = true,
         .because_of = {no_broker},
         .hides = {.its_node = true},
         .summary = "A Broker runs but is not ready.",
         .phrase = "has a Broker that is not ready",
         .applies_to = has_brokers,
         .rule = rule<broker::not_ready>},
        {.id = {Tier::broker, "QueryFails"},
         .severity = warning,
         .hold = 15s,
         .of_a_node = true,
         .because_of = {no_broker},
         .hides = {.its_node = true},
         .summary = "A Broker says that it is ready, but fails a query.",
         .phrase = "has a Broker that fails queries",
         .applies_to = has_brokers,
         .rule = rule<broker::query_fails>},
        {.id = cut_from_data,
         .severity = warning,
         .hold = cluster::default_session_timeout + samples::warning_after_session,
         .of_a_node = true,
         .ends_proof_of = Tier::broker,
         .because_of = {data_queries_fail},
         .summary = "A Broker gets no rows from a Historical or a task.",
         .phrase = "has a Broker that gets no rows from a Historical or a task",
         .applies_to = samples::are_sent,
         .rule = rule<samples::data_servers_unreachable>},
        not_announced_row<Tier::broker>("Broker"),
        node_slow_row<Tier::broker>("Broker"),
        new_connections_fail_row<Tier::broker>("Broker"),
        data_source_fails_row<Tier::broker>("Broker"),
        {.id = view_diverges,
         .severity = warning,
         .hold = 1min,
         .longest_hold = broker::lacks_segments_hold,
         .of_a_node = true,
         .because_of = {quorum_lost, {Tier::broker, "NotAnnounced"}},
         .summary = "A Broker and the Coordinator see different servers.",
         .phrase = "has a Broker that sees other servers than the Coordinator",
         .applies_to = has_brokers,
         .rule = rule<broker::view_diverges>},
    };
}

std::vector<Invariant> of_balancer() {
    return {
        {.id = balancer_down,
         .severity = critical,
         .hold = balancer::down_hold,
         .longest_hold = hang_hold,
         .keep_firing = next_crash_within,
         .of_a_node = true,
         .follows_stop_of = Tier::balancer,
         .hides = {.tiers = {Tier::balancer}, .its_node = true},
         .summary = "The load balancer in front of the Brokers is down.",
         .phrase = "has a load balancer down",
         .impact = "Queries through this load balancer fail.",
         .rule = rule<balancer::down>,
         .providers = providers::proxies,
         .if_intermittent = {"The load balancer fails most of the time.",
                             "has a load balancer that fails most of the time"},
         .symptoms = {routes_to_dead}},
        {.id = routes_to_dead,
         .severity = warning,
         .hold = 15s,
         .of_a_node = true,
         .summary = "Some requests through the load balancer fail.",
         .phrase = "has a load balancer through which some requests fail",
         .rule = rule<balancer::routes_to_dead>,
         .reports_failure_rate = true},
        data_source_fails_row<Tier::balancer>("load balancer"),
        {.id = {Tier::balancer, "Skewed"},
         .severity = warning,
         .hold = balancer::shortest_skewed_hold,
         .longest_hold = balancer::longest_skewed_hold,  // with many Brokers
         .looks_back = 6min,                             // it needs 20 answers
         .of_a_node = true,
         .summary = "A Broker gets no requests from the load balancer.",
         .phrase = "has a Broker that gets no requests from the load balancer",
         .compares_nodes = true,
         .rule = rule<balancer::skewed>},
        {.id = {Tier::balancer, "SinglePoint"},
         .severity = info,
         .hold = 1h,
         .demands_spares = true,
         .summary = "The load balancer has only one address.",
         .phrase = "has only one load balancer address",
         .applies_to = has_balancers,
         .rule = rule<balancer::single_point>},
    };
}

std::vector<Invariant> of_router() {
    return {
        {.id = no_router,
         .severity = critical,
         .hold = 5s,
         .longest_hold = hang_hold,
         .follows_stop_of = Tier::router,
         .hides = {.tiers = {Tier::router}},
         .summary = "No Router answers queries.",
         .phrase = "has no Router that answers queries",
         .applies_to = needs_routers,
         .rule = rule<router::none_serving>,
         .providers = providers::proxies,
         .if_intermittent = {"The Routers fail most of the time.",
                             "has Routers that fail most of the time"},
         .symptoms = {{Tier::router, "NodeDown"}}},
        host_down_row<host_of_router>(),
        fails_often_row<Tier::router>("Router", {{Tier::router, "NodeDown"},
                                                 {Tier::router, "NoBrokerRoute"},
                                                 {Tier::router, "NoLeaderRoute"}}),
        {.id = {Tier::router, "NodeDown"},
         .severity = warning,
         .hold = 10s,
         .of_a_node = true,
         .because_of = {host_of_router, no_router},
         .hides = {.its_node = true},
         .summary = "A Router is down.",
         .phrase = "has a Router down",
         .applies_to = has_routers,
         .rule = rule<processes_down, Tier::router>},
        {.id = {Tier::router, "NoLeaderRoute"},
         .severity = warning,
         .hold = 35s,
         .least_hold = router::shortest_route_hold,
         .waits_for_failover = true,
         .of_a_node = true,
         .because_of = {{Tier::coordinator, "NoLeader"}, {Tier::overlord, "NoLeader"}, quorum_lost},
         .summary = "A Router does not reach a leader.",
         .phrase = "has a Router that does not reach a leader",
         .applies_to = has_routers,
         .rule = rule<router::no_leader_route>},
        {.id = {Tier::router, "NoBrokerRoute"},
         .severity = warning,
         .hold = 15s,
         .of_a_node = true,
         .because_of = {no_router, quorum_lost},
         .summary = "A Router does not pass queries to the Brokers.",
         .phrase = "has a Router that does not pass queries to the Brokers",
         .applies_to = has_routers,
         .rule = rule<router::no_broker_route>},
        data_source_fails_row<Tier::router>("Router"),
        node_slow_row<Tier::router>("Router"),
        new_connections_fail_row<Tier::router>("Router"),
    };
}

std::vector<Invariant> of_the_agents_view() {
    return {
        {.id = unknown_target,
         .severity = warning,
         .hold = 5min,
         .of_a_node = true,
         .because_of = {out_of_reach},
         .summary = "Some checks of a node can't run.",
         .phrase = "has a node on which some checks can't run",
         .rule = rule<target_unknown>},
        // A Broker looks for new tables once a minute.
        {.id = {Tier::agent, "NamedQueryRefused"},
         .severity = warning,
         .hold = 90s,
         .of_a_node = true,
         .because_of = {no_broker, segments_lost, data_vanished},
         .summary = "A named query checks nothing, because Druid refuses it.",
         .phrase = "has a named query that Druid refuses",
         .applies_to = has_named_queries,
         .rule = rule<named_queries::refused>},
        {.id = {Tier::agent, "VerdictUnknown"},
         .severity = warning,
         .hold = 0s,
         .found_after = usual_time_unknown,
         .looks_back = usual_time_unknown + 1min,
         .summary = "A check has had no result for minutes, so a fault may be hidden.",
         .phrase = "has a check without a result",
         .rule = rule<verdict_unknown>},
        {.id = {Tier::agent, "AddressOfOthers"},
         .severity = info,
         .hold = 5min,
         .of_a_node = true,
         .summary = "A configured address is a proxy, not a Druid process.",
         .phrase = "has a configured address that is a proxy",
         .rule = rule<address_of_others>},
    };
}

std::vector<Invariant> all_rows() {
    std::vector<Invariant> all;
    for (auto& rows : {of_cluster(), of_zookeeper(), of_metadata(), of_master(), of_coordinator(),
                       of_overlord(), of_ingestion(), of_historical(), of_broker(), of_balancer(),
                       of_router(), of_the_agents_view()}) {
        all.insert(all.end(), rows.begin(), rows.end());
    }
    return all;
}

constexpr std::array<AgentAlert, 12> alerts_about_agents{{
    {.name = "Watchdog",
     .severity = none,
     .summary = "druidwatch is alive.",
     .sent_by_agent = true},
    {.name = "NoAgent",
     .severity = critical,
     .hold = 1min,
     .summary = "No druidwatch agent answers Prometheus."},
    {.name = "AgentDown",
     .severity = warning,
     .hold = 1min,
     .summary = "A druidwatch agent does not answer Prometheus.",
     .because_of = "NoAgent"},
    {.name = "AgentStalled",
     .severity = warning,
     .hold = 1min,
     .summary = "A druidwatch agent answers but has stopped watching."},
    {.name = "ClusterUnwatched",
     .severity = critical,
     .hold = 1min,
     .summary = "A Druid cluster is no longer watched.",
     .because_of = "NoAgent"},
    {.name = "NotificationsFailing",
     .severity = warning,
     .hold = 5min,
     .summary = "A druidwatch agent can't send alerts to an Alertmanager or a webhook.",
     .sent_by_agent = true},
    {.name = "RoundsMissed",
     .severity = warning,
     .hold = 10min,
     .summary = "A druidwatch agent skips many of its checks."},
    {.name = "ResourcesExhausted",
     .severity = warning,
     .hold = 10s,
     .summary = "A druidwatch agent lacks the resources to run its checks.",
     .sent_by_agent = true},
    {.name = "HistoryStopped",
     .severity = warning,
     .hold = 5min,
     .summary = "A druidwatch agent keeps no history."},
    {.name = "ConfigurationStale",
     .severity = warning,
     .summary = "A druidwatch agent could not load its new configuration.",
     .sent_by_agent = true},
    {.name = "CertificateExpiring",
     .severity = warning,
     .hold = 30s,
     .summary = "A TLS certificate expires soon.",
     .sent_by_agent = true},
    {.name = "PeerSilent",
     .severity = warning,
     .hold = 1min,
     .summary = "A druidwatch agent does not answer its peer.",
     .sent_by_agent = true},
}};

}  // namespace

std::string_view name_of(Severity severity) {
    switch (severity) {
        case critical:
            return "critical";
        case warning:
            return "warning";
        case info:
            return "info";
        case none:
            return "none";
    }
    std::unreachable();
}

std::optional<Severity> parse_severity(std::string_view name) {
    for (const auto severity : {critical, warning, info, none}) {
        if (name == name_of(severity)) return severity;
    }
    return {};
}

std::string to_string(InvariantId id) { return fmt::format("{} {}", id.tier, id.name); }

std::string alert_name(std::string_view invariant) { return fmt::format("DruidHa{}", invariant); }

std::span<const Invariant> catalog() {
    static const auto rows = all_rows();
    return rows;
}

const Invariant* find(InvariantId id) {
    const auto rows = catalog();
    const auto row = std::ranges::find(rows, id, &Invariant::id);
    return row == rows.end() ? nullptr : &*row;
}

namespace {

/// The reverse of `to_string`; nullptr if the catalog has no such row.
const Invariant* row_named(std::string_view text) {
    const auto space = text.find(' ');
    const auto tier = parse_tier(text.substr(0, space));
    return tier ? find({*tier, text.substr(space + 1)}) : nullptr;
}

/// Whether the tier needs what has failed: its host, ZooKeeper, the metadata store or the masters.
bool depends_on(Tier tier, InvariantId failed) {
    if (find(failed)->of_a_host) return true;
    return failed.tier != tier && (failed.tier == Tier::zookeeper ||
                                   failed.tier == Tier::metadata || failed.tier == Tier::master);
}

}  // namespace

std::string describe_cause(std::string_view cause) {
    const auto* row = row_named(cause);
    return row ? row->summary : std::string(cause);
}

std::string describe_related(Tier tier, std::string_view cause) {
    if (cause.empty()) return {};
    const auto* row = row_named(cause);
    return (row && depends_on(tier, row->id) ? "Probable cause: " : "Part of this incident: ") +
           describe_cause(cause);
}

bool on_the_same_node(const Invariant& row, const Invariant& cause) {
    return row.of_a_node && cause.of_a_node && !row.has_cause_on_other_node &&
           (row.id.tier == cause.id.tier || row.has_cause_on_same_node);
}

std::span<const AgentAlert> agent_alerts() { return alerts_about_agents; }

const AgentAlert& agent_alert(std::string_view name) {
    return *std::ranges::find(alerts_about_agents, name, &AgentAlert::name);
}

std::string runbook_of(InvariantId id) {
    const auto* row = find(id);
    if (row && !row->shared_runbook.empty()) return std::string(row->shared_runbook);
    // An agent's own certificate has the runbook of a cluster's certificates.
    if (!row && find({Tier::cluster, id.name})) id.tier = Tier::cluster;
    const bool of_a_role = id.tier == Tier::coordinator || id.tier == Tier::overlord;
    return fmt::format("{}/{}", of_a_role ? "role" : name_of(id.tier), id.name);
}

}  // namespace druidwatch::invariants
