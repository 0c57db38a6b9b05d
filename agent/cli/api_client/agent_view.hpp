#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

/// What a running agent tells over its API, as far as a person at a terminal needs it. These types
/// do not depend on the agent's own, because the agent may be another version.
namespace druidwatch::cli {

struct ApiWitness {
    std::string who;
    std::string said;
    WallTime at;
};

/// This alert fires as long as the agent works. It is the only one that does not report a problem.
constexpr std::string_view watchdog_alert = "DruidHaWatchdog";

struct ApiAlert {
    std::string name;      ///< "DruidHaNoLeader"
    std::string severity;  ///< critical, warning, info or none
    std::string cluster;   ///< empty for an alert of the agent itself
    std::string tier;
    std::string node;   ///< empty if the alert is about the whole tier
    std::string state;  ///< pending, firing or resolved
    WallTime since;
    std::optional<WallTime> resolved_at;
    bool in_maintenance = false;
    std::string description;
    std::string cause;  ///< empty if no other alert is the cause
    std::string runbook_url;
    std::vector<ApiWitness> evidence;
    std::string first_step{};
    std::optional<WallTime> over_since{};  ///< set if the alert is only kept open
    std::optional<WallTime> restart_awaited_until{};
    std::vector<std::string> changed_before{};
    std::string differs{};

    /// `cause` in words.
    std::string related() const;
    bool is_open() const { return state != "resolved"; }
    bool is_firing() const { return state == "firing"; }
};

struct ApiNode {
    std::string node;
    std::string state;  ///< "up", "leading", ...: a name of exporters::NodeState
    std::string note;
    std::vector<std::string> leads{};
    std::optional<double> lag_seconds{};
    std::optional<std::int64_t> lag_bytes{};
    std::optional<double> query_seconds{};
    bool is_slow = false;
    std::optional<WallTime> last_answer;
    bool in_maintenance = false;
    std::string version{};
    std::optional<WallTime> started{};
};

/// One of Druid's tiers of Historicals.
struct ApiDruidTier {
    std::string name;
    std::int64_t serving = 0;
    std::optional<std::int64_t> headroom;
    bool can_heal = true;
};

struct ApiTier {
    std::string tier;
    std::optional<std::int64_t> headroom;  ///< nullopt if it is not known
    std::vector<ApiNode> nodes;
    std::vector<ApiDruidTier> druid_tiers{};
};

struct ApiSupervisor {
    std::string id;
    std::string state;  ///< "reading", "stopped", ...: a name of analysis::SupervisorState
    std::string note{};
    std::optional<WallTime> last_answer{};
    std::optional<WallTime> proved_at{};
    std::optional<WallTime> stalled_at{};
    std::string data_source{};  ///< empty if the Overlord has not told it
};

struct ApiDataSource {
    std::string name;
    std::string state;  ///< "batch", "behind", ...: a name of analysis::DataSourceState
    std::string note{};
    bool is_in_trouble = false;
    std::optional<WallTime> last_arrival{};
    std::optional<double> lag_seconds{};
    bool is_lag_at_least = false;
};

struct ApiWorker {
    std::string node;
    std::string state;  ///< "enabled", "lost", ...: a name of analysis::WorkerState
    std::string note{};
    std::optional<std::int64_t> slots{};
    std::optional<std::int64_t> used_slots{};
};

/// An invariant that could not be checked.
struct ApiUnknown {
    std::string tier;
    std::string name;
    std::string node;
    std::string text;  ///< what is missing, and what to do about it
};

/// A check that a server refuses for a reason that a person can remove.
struct ApiRefusal {
    std::string node;
    std::string check;
    std::string said;
    std::string remedy;
};

/// Something that is not watched.
struct ApiGap {
    std::string what;
    std::string remedy;
};

/// An open maintenance window.
struct ApiWindow {
    std::string id;
    std::string text;  ///< what it covers, until when, who has set it, and why
};

struct ApiCluster {
    std::string name;
    std::optional<bool> healthy;
    std::string sentence;
    std::vector<ApiTier> tiers;
    std::vector<ApiUnknown> unknowns;
    std::vector<ApiRefusal> refusals;
    std::vector<ApiSupervisor> supervisors{};
    std::vector<ApiGap> gaps{};
    std::vector<ApiWindow> windows{};
    std::vector<ApiNode> named_queries{};
    std::vector<ApiDataSource> data_sources{};  ///< trouble first
    std::vector<ApiWorker> workers{};
    std::optional<std::int64_t> free_slots{};
};

/// An Alertmanager that does not take what is sent to it.
struct ApiReceiver {
    std::string name;
    std::string error;
};

struct AgentView {
    std::string agent;
    std::string version;
    /// Empty: a quickstart is watched. nullopt: the view is of a past moment.
    std::optional<std::string> config_file{};
    WallTime taken;
    std::vector<ApiCluster> clusters;
    std::vector<ApiAlert> alerts;            ///< worst first
    std::vector<ApiReceiver> undelivered{};  ///< Alertmanagers that take no alerts
};

/// Reads the answers of /api/v1/clusters and /api/v1/alerts. The error says why they are not an
/// agent's.
std::expected<AgentView, std::string> read_agent_view(std::string_view clusters,
                                                      std::string_view alerts);

/// 0 every cluster works, 1 a warning fires, 2 something is critical, 3 it is not known.
int exit_status(const AgentView& view);

/// Identifies an alert: "production overlord DruidHaNoLeader".
std::string alert_id(const ApiAlert& alert);

}  // namespace druidwatch::cli
