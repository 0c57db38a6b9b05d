#include "alerting/agent_alerts.hpp"

#include <fmt/format.h>

#include "invariants/catalog.hpp"
#include "invariants/certificates.hpp"

namespace druidwatch::alerting {
namespace {

using invariants::State;

/// An evaluation about an agent, with what the catalog says about the alert.
AlertInput about(const std::string& agent, std::string_view name, bool is_violated) {
    const auto& alert = invariants::agent_alert(name);
    return {.key = {.tier = Tier::agent, .name = std::string(name), .node = agent},
            .severity = alert.severity,
            .hold = alert.hold,
            .state = is_violated ? State::violated : State::holds,
            .summary = alert.summary};
}

}  // namespace

AlertInput watchdog(const std::string& agent) {
    auto input = about(agent, "Watchdog", true);
    input.text = fmt::format("{} works. If this alert ends, the agent has stopped.", agent);
    return input;
}

AlertInput configuration_stale(const std::string& agent, const std::vector<std::string>& errors,
                               WallTime failed_at) {
    auto input = about(agent, "ConfigurationStale", !errors.empty());
    if (errors.empty()) return input;
    input.text = fmt::format("{} still uses its old configuration: {}", agent, errors[0]);
    for (const auto& error : errors) input.evidence.push_back({agent, error, failed_at});
    return input;
}

AlertInput peer_silent(const std::string& peer, const std::string& error, WallTime failed_at) {
    auto input = about(peer, "PeerSilent", !error.empty());
    if (error.empty()) return input;
    input.text = fmt::format("{} does not answer: {}", peer, error);
    input.evidence.push_back({peer, error, failed_at});
    return input;
}

AlertInput notifications_failing(const std::string& agent,
                                 const std::vector<ReceiverStatus>& alertmanagers) {
    auto input = about(agent, "NotificationsFailing", false);
    for (const auto& one : alertmanagers) {
        if (one.waiting == 0 || one.last_error.empty()) continue;
        if (input.state == State::holds) {
            input.text =
                fmt::format("{} can't send alerts to {}: {}", agent, one.url, one.last_error);
        }
        input.state = State::violated;
        input.evidence.push_back({one.url, one.last_error, one.failed_at});
    }
    return input;
}

AlertInput certificate_expiring(const std::string& agent, const Certificates& certificates,
                                WallTime now) {
    auto verdict = invariants::are_certificates_renewed(certificates, now);
    auto input = about(agent, "CertificateExpiring", verdict.state == State::violated);
    input.text = std::move(verdict.text);
    input.evidence = std::move(verdict.evidence);
    return input;
}

AlertInput resources_exhausted(const std::string& agent, const std::optional<LocalFailure>& last,
                               Monotonic now) {
    // Such a check is repeated after a second. A single failure must not last for the whole
    // hold.
    if (!last || now - last->at.mono > 5s) return about(agent, "ResourcesExhausted", false);
    auto input = about(agent, "ResourcesExhausted", true);
    input.keep_firing = 30s;
    input.text =
        fmt::format("{} can't run all its checks, so it may miss an outage: {}", agent, last->text);
    input.evidence.push_back({agent, last->text, last->at.wall});
    return input;
}

}  // namespace druidwatch::alerting
