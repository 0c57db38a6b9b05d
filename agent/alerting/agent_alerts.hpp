#pragma once

#include <string>
#include <vector>

#include "alerting/delivery/alertmanager.hpp"
#include "alerting/lifecycle.hpp"

// What the agent evaluates about itself and its peers. These alerts belong to no cluster.

namespace druidwatch::alerting {

/// The agent's sign of life: an alert that always fires, as long as it is evaluated.
AlertInput watchdog(const std::string& agent);

/// Violated if the last reload of the configuration failed. `errors` are the reasons, one per line;
/// empty if it did not fail.
AlertInput configuration_stale(const std::string& agent, const std::vector<std::string>& errors,
                               WallTime failed_at);

/// Violated if a peer does not answer. `error` says why; empty while it answers.
AlertInput peer_silent(const std::string& peer, const std::string& error, WallTime failed_at);

/// Violated while an Alertmanager does not take an alert. Only the other Alertmanagers can tell a
/// person.
AlertInput notifications_failing(const std::string& agent,
                                 const std::vector<ReceiverStatus>& alertmanagers);

/// For the servers outside of the clusters, such as Alertmanagers.
AlertInput certificate_expiring(const std::string& agent, const Certificates& certificates,
                                WallTime now);

/// The last time that the agent could not run a check for a reason of its own.
struct LocalFailure {
    std::string text;
    Instant at;
};

/// Violated while checks fail so. Their nodes are unknown meanwhile.
AlertInput resources_exhausted(const std::string& agent, const std::optional<LocalFailure>& last,
                               Monotonic now);

}  // namespace druidwatch::alerting
