#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/rates/providers.hpp"
#include "base/tier.hpp"
#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

enum class Severity { critical, warning, info, none };

std::string_view name_of(Severity severity);
std::optional<Severity> parse_severity(std::string_view name);

/// Names an invariant by its tier and name, as the catalog writes them.
struct InvariantId {
    Tier tier;
    std::string_view name;

    auto operator<=>(const InvariantId&) const = default;
};

std::string to_string(InvariantId id);  ///< "zookeeper QuorumLost"

std::string alert_name(std::string_view invariant);  ///< "DruidHaQuorumLost"

/// The rows that code outside the catalog refers to.
namespace rows {
inline constexpr InvariantId out_of_reach{Tier::cluster, "Unreachable"};
inline constexpr InvariantId quorum_lost{Tier::zookeeper, "QuorumLost"};
inline constexpr InvariantId no_primary{Tier::metadata, "NoPrimary"};
inline constexpr InvariantId replication_broken{Tier::metadata, "ReplicationBroken"};
inline constexpr InvariantId leader_without_database{Tier::metadata, "LeaderWithoutDatabase"};
inline constexpr InvariantId no_workers{Tier::overlord, "NoWorkers"};
inline constexpr InvariantId other_stream_stopped{Tier::overlord, "IngestionStopped"};
inline constexpr InvariantId not_published{Tier::overlord, "RowsNotPublished"};
inline constexpr InvariantId not_kept{Tier::overlord, "RowsNotKept"};
inline constexpr InvariantId tasks_wait{Tier::overlord, "TasksNotStarted"};
inline constexpr InvariantId tasks_fail{Tier::overlord, "TasksFail"};
inline constexpr InvariantId lost_worker{Tier::overlord, "WorkerUnreachable"};
inline constexpr InvariantId data_late{Tier::overlord, "DataLate"};
inline constexpr InvariantId critical_data_late{Tier::ingestion, "DataLate"};
inline constexpr InvariantId named_stream_stopped{Tier::ingestion, "IngestionStopped"};
inline constexpr InvariantId lost_supervisor{Tier::ingestion, "SupervisorLost"};
inline constexpr InvariantId data_vanished{Tier::historical, "DataVanished"};
inline constexpr InvariantId data_source_shrank{Tier::historical, "DataSourceShrank"};
inline constexpr InvariantId no_broker{Tier::broker, "NoneServing"};
inline constexpr InvariantId data_queries_fail{Tier::broker, "DataQueriesFail"};
inline constexpr InvariantId data_source_down{Tier::broker, "DataSourceDown"};
inline constexpr InvariantId critical_query_fails{Tier::broker, "NamedQueryFails"};
inline constexpr InvariantId balancer_down{Tier::balancer, "Down"};
inline constexpr InvariantId no_router{Tier::router, "NoneServing"};
inline constexpr InvariantId unknown_target{Tier::agent, "TargetUnknown"};
}  // namespace rows

/// After this time, VerdictUnknown tells of an unknown verdict that no fault explains.
inline constexpr milliseconds usual_time_unknown = 5min;

/// One row of the catalog. An invariant has one rule, one alert and one runbook.
struct Invariant {
    InvariantId id;
    Severity severity;

    /// How long it must stay violated before its alert fires.
    milliseconds hold;
    /// Some verdicts have a hold of their own. These are the limits of such holds.
    std::optional<milliseconds> shortest_hold{};
    std::optional<milliseconds> longest_hold{};
    /// It waits at least this long, even if the failover budget is shorter.
    milliseconds least_hold{0};
    /// Whether the hold is the failover budget. Then `hold` is the default of that budget.
    bool waits_for_failover = false;

    /// How long a fault lasts before the verdict is violated. The hold comes after that.
    milliseconds found_after{0};

    /// For this time after the election of a Coordinator, VerdictUnknown does not tell of the row.
    milliseconds waits_for_new_leader{0};

    /// How long the alert goes on firing after the violation has ended. A warning whose cause has
    /// fired does not wait for this time.
    milliseconds keep_firing{0};
    /// How far into the past the invariant looks. After a restart the agent does not know that
    /// past, so an alert from before the restart is kept for this time.
    milliseconds looks_back{0};
    bool is_event = false;  ///< it tells of something that is over, such as a failover

    bool of_a_node = false;       ///< its verdicts and its alert are about single nodes
    bool of_a_host = false;       ///< it is violated if all nodes on a host are down
    bool counts_spares = false;   ///< it is violated if the next failure stops the tier
    bool demands_spares = false;  ///< it is violated if the cluster was built without them
    /// A data source with labels or a limit gets alerts of its own, with the label `datasource`.
    bool of_a_data_source = false;
    /// The stop of nodes of this tier can violate the row, so their maintenance window covers its
    /// alert. Warnings about a node and about spares need not say that: see `AbsentNodes`.
    std::optional<Tier> follows_stop_of{};
    /// For a warning: while it is violated, the part of this tier is not proved to work.
    std::optional<Tier> ends_proof_of{};
    /// The first of these that is violated is named as the cause.
    std::vector<InvariantId> because_of{};
    bool has_cause_on_other_node = false;  ///< see `on_the_same_node`
    bool has_cause_on_same_node = false;   ///< the same
    /// What can't be checked while this row is violated. This inhibits no alert: it only lets
    /// `check` and the page name a fault once.
    struct {
        std::vector<Tier> tiers{};
        std::vector<InvariantId> rows{};
        bool its_node = false;  ///< each verdict about the node that violates this row
    } hides{};
    /// The answers of these tiers can refute a violation. They must come before the hold is over.
    std::vector<Tier> witnesses{};
    std::string_view shared_runbook{};  ///< if several tiers have one: "cluster/HostDown"
    std::string summary;                ///< a sentence, with a full stop
    std::string phrase;  ///< the same after the cluster's name: "has two ZooKeeper leaders"
    /// What Druid's users lose, as a sentence. Empty: the same as in each outage of its part.
    std::string_view impact{};

    /// Whether the cluster has what the invariant is about. nullptr: `rule` itself knows.
    bool (*applies_to)(const cluster::ClusterView&) = nullptr;
    /// Whether the rule counts or compares Druid's nodes. Until it is known which names belong to
    /// one process, it could count one process twice. So the verdict is `unknown` until then.
    /// For a role, it is also `unknown` while several processes may answer at a master's address.
    bool compares_nodes = false;
    /// If the cluster does not have what the invariant is about, there is no verdict, not even
    /// `holds`. Call it through `evaluate` in evaluation.hpp.
    Verdicts (*rule)(const Facts&);

    // For faults that come and go: see intermittent/service_states.hpp.

    /// Set if the row is the outage of a service. Then it is also violated while most requests to
    /// these nodes fail, or while its rule is violated most of the time.
    ProviderGroups (*providers)(const Facts&, Tier, const std::string& node) = nullptr;
    /// "No Broker serves" would be untrue then, so these texts replace those above.
    struct {
        std::string summary;
        std::string phrase;
    } if_intermittent{};
    /// The row is also violated for each node that fails often. Each tier of nodes has one such
    /// row.
    bool reports_failure_rate = false;
    /// The rows that single failures of such a fault violate.
    std::vector<InvariantId> symptoms{};
    /// The outage for which this row pages, if the requests to the service fail in a row. An
    /// example is LeaderNotInitialized beside NoLeader.
    std::optional<InvariantId> pages_instead_of{};
};

/// `has_spares: false` turns these rows off.
inline bool is_about_spares(const Invariant& row) {
    return row.counts_spares || row.demands_spares;
}

/// All invariants, each once. Tiers that others depend on come first.
std::span<const Invariant> catalog();

/// nullptr if the catalog has no such invariant.
const Invariant* find(InvariantId id);

/// A cause for a person: "zookeeper QuorumLost" becomes "ZooKeeper can't write." A name that the
/// catalog does not have stays as it is.
std::string describe_cause(std::string_view cause);

/// How an alert of this tier relates to the alert that inhibits it: "Probable cause: ZooKeeper
/// can't write." But lost segments inhibit the alert about their Historical, and are not its cause.
/// Then the text begins with "Part of this incident". Empty if `cause` is empty.
std::string describe_related(Tier tier, std::string_view cause);

/// Whether `cause` explains `row` only if both are about the same node. A standby that does not
/// replicate explains its own lag, but not the lag of another standby. That is the default only
/// within one tier.
bool on_the_same_node(const Invariant& row, const Invariant& cause);

/// The same for the label `datasource`: the alert of one team must not hide that of another.
inline bool of_the_same_data_source(const Invariant& row, const Invariant& cause) {
    return row.of_a_data_source && cause.of_a_data_source;
}

/// An alert about the agents themselves. It belongs to no cluster, so it has no rule here.
struct AgentAlert {
    std::string_view name;
    Severity severity;
    milliseconds hold{0};
    std::string_view summary;     ///< a sentence, with a full stop
    bool sent_by_agent = false;   ///< otherwise, only Prometheus can raise it
    std::string_view because_of;  ///< the name of another agent alert that explains this one
};

std::span<const AgentAlert> agent_alerts();

/// The agent alert with this name. The name must exist.
const AgentAlert& agent_alert(std::string_view name);

/// Where its runbook is below alerts/runbooks, without ".md": "zookeeper/QuorumLost". Both roles of
/// a master share one runbook: "role/NoLeader". So do all tiers for a lost host:
/// "cluster/HostDown".
std::string runbook_of(InvariantId id);

}  // namespace druidwatch::invariants
