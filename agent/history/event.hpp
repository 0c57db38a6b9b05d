#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "cluster/changes/change.hpp"
#include "cluster/evidence.hpp"
#include "config/config.hpp"
#include "history/parts.hpp"

namespace druidwatch::history {

/// Another node leads a role, or is the primary of the metadata store. The tier of the event says
/// which: the tier of the role, zookeeper or metadata.
struct LeaderChange {
    std::string from;
    std::string to;
    WallTime last_proof_of_old;
    WallTime first_proof_of_new;
    std::chrono::microseconds gap{0};  ///< how long nobody was seen to lead
    std::optional<std::int64_t> lost_bytes{};
    std::optional<std::int64_t> lost_transactions{};

    bool operator==(const LeaderChange&) const = default;
};

/// Two nodes led one role at the same time, and that is proved. It lasted at least from `from` to
/// `until`.
struct Overlap {
    std::string one;
    std::string other;
    WallTime from;
    WallTime until;
    bool alerted = false;  ///< it lasted long enough to fire its alert

    bool operator==(const Overlap&) const = default;
};

/// An alert fired or resolved. The texts are those of that time.
struct AlertChange {
    bool resolved = false;
    std::string name;  ///< the name in the catalog, without DruidHa
    std::string node;  ///< empty for an invariant of the whole tier
    std::string severity;
    WallTime since;  ///< when the problem began
    std::string description;
    std::string cause;  ///< empty if no other alert is the cause
    cluster::EvidenceList evidence;

    bool operator==(const AlertChange&) const = default;
};

/// The agent started or stopped. Between a stop and the next start nothing was seen.
struct AgentChange {
    bool stopped = false;
    /// It did not stop normally: it was killed, it crashed, or its machine did.
    bool cut_off = false;
    std::string agent;
    std::string version;

    bool operator==(const AgentChange&) const = default;
};

/// A maintenance window began or ended. Each run of the agent notes the beginning again. With
/// `accepts_loss`, an operator has accepted a loss.
struct WindowChange {
    bool ended = false;
    config::Maintenance window;

    bool operator==(const WindowChange&) const = default;
};

/// One thing that happened. `cluster` and `tier` are empty for what the agent itself did. A window
/// has no tier, and no cluster if it is for all clusters.
struct Event {
    WallTime at;  ///< kept to the microsecond
    std::string cluster{};
    std::string tier{};
    std::variant<LeaderChange, Overlap, AlertChange, AgentChange, PartsChange, WindowChange,
                 cluster::Change>
        what;

    bool operator==(const Event&) const = default;
};

enum class Kind {
    leader_change,
    overlap,
    alert_fired,
    alert_resolved,
    agent_started,
    agent_stopped,
    parts,
    maintenance_began,
    maintenance_ended,
    loss_accepted,
    change,
};

/// The kinds that a `Query` finds. Only a `Scan` finds the changes of parts. A rolling restart has
/// hundreds of the kind `change`, so only a query for that kind finds them.
inline constexpr Kind all_kinds[] = {
    Kind::leader_change, Kind::overlap,       Kind::alert_fired,       Kind::alert_resolved,
    Kind::agent_started, Kind::agent_stopped, Kind::maintenance_began, Kind::maintenance_ended,
    Kind::loss_accepted, Kind::change};

Kind kind_of(const Event& event);
std::string_view name_of(Kind kind);
std::optional<Kind> parse_kind(std::string_view name);

/// Describes an event for people: "m2:8081 leads now instead of m1:8081."
std::string sentence(const Event& event);

/// Which events to find: those of a cluster (and of the agent itself), those of a kind, and those
/// from `from` to `to`, both included.
struct Query {
    std::optional<std::string> cluster{};
    std::optional<Kind> kind{};
    WallTime from{};
    WallTime to{};
    std::size_t limit = 500;
};

bool matches(const Event& event, const Query& query);

/// Which events a report reads: all that were recorded since the first one at or after `from`.
struct Scan {
    WallTime from;
    std::optional<std::string> cluster{};
    bool without_alerts = false;  ///< they are most of the history
};

using TakeEvent = std::function<void(const Event&)>;

}  // namespace druidwatch::history
