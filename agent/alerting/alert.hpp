#pragma once

#include <compare>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/evidence.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {

/// Identifies an alert. `cluster` is empty for an alert about the agent itself.
struct AlertKey {
    std::string cluster;
    Tier tier{};
    std::string name;           ///< as in the catalog, without the prefix DruidHa
    std::string node;           ///< empty if the alert is about the whole tier
    std::string data_source{};  ///< see `Verdict::own_data_source`

    auto operator<=>(const AlertKey&) const = default;
};
BOOST_DESCRIBE_STRUCT(AlertKey, (), (cluster, tier, name, node, data_source))

/// What tells the alert from the others of its row: its node, or else its data source.
inline const std::string& subject_of(const AlertKey& key) {
    return key.node.empty() ? key.data_source : key.node;
}

/// Labels of an alert and their values.
using LabelSet = std::map<std::string, std::string>;

enum class AlertState { pending, firing, resolved };

std::string_view name_of(AlertState state);

/// Why an alert has its state now.
enum class Basis : std::uint8_t {
    violation,  ///< the newest verdict is violated
    /// The violation has ended, but this agent keeps the alert for a while: `flap_damping` or
    /// `keep_firing`.
    kept,
    /// It is from before a restart and was not proved since. It is not sent: the fault may have
    /// ended while this agent did not run. Alertmanager keeps the alert for some minutes.
    remembered,
    none,      ///< its evidence is missing, only a peer proves it, or it has resolved
    removed,   ///< it has resolved because its node is not watched any more
    accepted,  ///< it has resolved without a repair: see `Verdict::is_accepted`
};

/// The end of a fault whose alert still fires.
struct FaultEnd {
    WallTime since;
    WallTime alert_closes;    ///< unless the fault returns
    bool may_return = false;  ///< the fault came and went several times: see `Flapping`

    bool operator==(const FaultEnd&) const = default;
};

struct Alert {
    AlertKey key;
    invariants::Severity severity = invariants::Severity::warning;
    AlertState state = AlertState::pending;
    WallTime violated_since;      ///< what a person calls "since"
    WallTime firing_since;        ///< since when it fires
    WallTime resolved_at;         ///< if it has resolved
    bool in_maintenance = false;  ///< shown, but not sent
    Basis basis = Basis::violation;
    /// Its cluster was removed here. Another agent may watch the cluster now, and will tell its
    /// end.
    bool ends_elsewhere = false;
    bool is_intermittent = false;              ///< its last violation had a `Verdict::series`
    std::optional<analysis::Series> series{};  ///< only while it is violated
    /// When it happened, if the alert is about something that is over.
    std::optional<WallTime> happened_at{};
    std::string summary;         ///< static sentence of the catalog
    std::string description;     ///< what exactly is wrong in this case
    std::string probable_cause;  ///< "zookeeper QuorumLost"; empty if no other alert is the cause
    cluster::EvidenceList evidence;
    std::vector<std::string> nodes{};  ///< the nodes to repair: see `Verdict::culprits`
    /// Set if the fault is proved to be over, and the alert is only kept open. Such an alert has no
    /// evidence and no nodes.
    std::optional<FaultEnd> over{};
    /// A maintenance window with all these nodes covers the alert: see `AbsentNodes`. Sorted.
    std::vector<std::string> absent_nodes{};
    /// Set while it stays pending because of a normal restart: when it fires at the latest.
    std::optional<WallTime> restart_awaited_until{};
    std::string_view runbook_case{};  ///< see `Verdict::runbook_case`
    std::string all_clear{};  ///< how things stand after the fault: see `invariants::holds_again`
    std::vector<std::string> data_sources{};  ///< see `Verdict::data_sources`
    // A snapshot adds these: see changes_before.hpp.
    std::vector<std::string> changed_before{};
    std::string differs{};  ///< how its one node differs from its peers, as a sentence
    // A snapshot also adds what the file says about its data source or query: see owners.hpp.
    LabelSet labels_of_owner{};
    std::string runbook_of_owner{};  ///< a URL

    bool is_violated() const { return basis == Basis::violation; }
    bool lacks_repair() const { return basis == Basis::removed || basis == Basis::accepted; }
    bool is_recovering() const { return series && series->recovering_since; }
    bool operator==(const Alert&) const = default;
};

/// Whether the alert's fault was seen in this run, and is not proved to be over.
bool is_present(const Alert& alert);

/// Critical faults come first, and alerts whose fault is over come last. Otherwise it compares by
/// state (firing, pending), then by severity, then by age.
bool is_worse(const Alert& one, const Alert& other);

/// Whether this is the Watchdog, the agent's sign of life. It always fires. A person must be woken
/// when it ends.
bool is_watchdog(const Alert& alert);

/// Whether the alert fires although nothing proves it now.
bool fires_without_proof(const Alert& alert);

/// The labels that identify the alert: alertname, severity, druid_cluster, tier, node,
/// datasource, those of its owner, and the operator's `own` labels for its cluster.
LabelSet labels_of(const Alert& alert, const LabelSet& own = {});

/// Whether this agent sends the alert to Alertmanager as firing.
bool is_sent_as_firing(const Alert& alert);

}  // namespace druidwatch::alerting
