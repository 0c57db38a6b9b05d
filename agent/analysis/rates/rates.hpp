#pragma once

#include <set>

#include "analysis/rates/providers.hpp"

// Measures how often a service or a node fails, and whether something refutes or explains that.
// Nothing here has a memory: `invariants::ServiceStates` decides what follows.
namespace druidwatch::analysis {

/// If the next pause of a node comes 3 s after the last pause, the agent sees that only after one
/// more interval and a timeout.
inline constexpr milliseconds next_failure_seen_within = 10s;

struct ServiceRate {
    /// What the failures prove, without those that a witness refutes.
    cluster::Intermittence found = cluster::Intermittence::none;
    bool seems_high = false;  ///< however few requests show it
    bool stays_high = false;  ///< a fault that was confirmed is not over
    bool needs_more_requests = false;
};

/// `outages` has the verdicts of the service's rule, or is nullptr.
ServiceRate rate_of_service(const Facts& facts, const ProviderGroups& groups,
                            const cluster::OutcomeWindow* outages);

/// The failures of a service that fails most of the time.
struct Series {
    Monotonic began;
    Monotonic last_failure;
    /// Set if nothing has failed lately. The end of the series is proved only after two minutes.
    std::optional<WallTime> recovering_since{};

    bool operator==(const Series&) const = default;
};

/// Call it only for a service that fails most of the time. `fails_now`: its rule is violated.
Series series_of(const Facts& facts, const ProviderGroups& groups,
                 const cluster::OutcomeWindow* outages, bool fails_now);

/// Of a node, only the failures after `NodeFailures::excused_until` count.
struct NodeRate {
    cluster::Intermittence found = cluster::Intermittence::none;
    bool stays_high = false;
    bool is_explained = false;  ///< a check fails often, but that is not the fault of the node
};

/// The node must have failed lately. For `just_down`, see `has_other_cause`. `reported` is a check
/// whose failures another row reports already.
NodeRate rate_of_node(const Facts& facts, Tier tier, const std::string& name,
                      const std::set<Tier>& just_down, std::optional<cluster::Signal> reported);

/// Whether several queries through this entry point have failed, and the Brokers seem to work.
bool has_unexplained_errors(const Facts& facts, Tier tier, const std::string& entry_point);

/// If a third of the requests get errors, some seconds without a success are no outage.
bool may_be_chance(const Facts& facts, const ProviderGroups& groups);

/// Whether a node has just ended a pause that may be a garbage collection.
bool may_pause_again(const Facts& facts, const ProviderGroups& groups);

/// Whether the last failure of a node was within this time, and an HTTP error other than 503.
bool had_error_within(milliseconds time, const Facts& facts, const ProviderGroups& groups);

}  // namespace druidwatch::analysis
