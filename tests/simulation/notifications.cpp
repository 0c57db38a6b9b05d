#include "simulation/notifications.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alerting/rules/inhibitions.hpp"

namespace druidwatch::simulation {
namespace {

using alerting::Alert;
using alerting::Inhibition;
using invariants::Severity;

constexpr milliseconds first_sent_after = 50s;  // group_wait
constexpr milliseconds next_sent_after = 1min;  // group_interval

std::string group_of(const Alert& alert) {
    const auto& [cluster, tier, name, node] = alert.key;
    if (name == "HostDown") return name;
    return std::string(
        name_of(tier == Tier::coordinator || tier == Tier::overlord ? Tier::master : tier));
}

bool has_source(const Inhibition& inhibition, const Alert& source) {
    const bool is_severe = inhibition.is_source_critical ? source.severity == Severity::critical
                                                         : source.severity <= Severity::warning;
    return is_severe && name_of(source.key.tier) == inhibition.source_tier &&
           source.key.name == inhibition.source;
}

/// Whether Alertmanager has it as firing. After a restart, the agent sends nothing unproved, but
/// Alertmanager keeps what it got for four minutes.
bool fires_there(const Alert& alert) {
    return alert.state == alerting::AlertState::firing && !alert.in_maintenance;
}

/// The agent learns of the end of a consequence a moment after the end of its cause. If
/// Alertmanager sends just then, it sends the consequence. The agent can't prevent that, so it is
/// no mistake.
bool has_just_resolved(const Alert& cause, WallTime now) {
    return cause.state == alerting::AlertState::resolved && now - cause.resolved_at < 3s;
}

bool is_inhibited(const Alert& alert, const std::vector<Alert>& alerts, WallTime now) {
    static const auto inhibitions = alerting::inhibitions({});
    return std::ranges::any_of(inhibitions, [&](const Inhibition& inhibition) {
        const bool is_target =
            name_of(alert.key.tier) == inhibition.target_tier &&
            std::ranges::find(inhibition.targets, alert.key.name) != inhibition.targets.end();
        const bool on_one_node =
            std::ranges::find(inhibition.equal, "node") != inhibition.equal.end();
        return is_target && std::ranges::any_of(alerts, [&](const Alert& source) {
                   return (fires_there(source) || has_just_resolved(source, now)) &&
                          has_source(inhibition, source) &&
                          (!on_one_node || source.key.node == alert.key.node);
               });
    });
}

}  // namespace

bool Notifications::is_due(Time now) const {
    return std::ranges::any_of(groups_,
                               [&](const auto& one) { return now >= one.second.next_flush; });
}

std::vector<std::string> Notifications::step(const std::vector<Alert>& alerts, Time now) {
    std::map<std::string, std::vector<const Alert*>> firing;
    for (const auto& alert : alerts) {
        if (!fires_there(alert) || alert.severity != Severity::warning) continue;
        firing[group_of(alert)].push_back(&alert);
    }
    std::erase_if(groups_, [&](const auto& one) { return !firing.contains(one.first); });
    std::vector<std::string> sent;
    for (const auto& [name, members] : firing) {
        auto& group =
            groups_.try_emplace(name, Group{.next_flush = now + first_sent_after}).first->second;
        if (now < group.next_flush) continue;
        group.next_flush = now + next_sent_after;
        std::set<std::string> reported;
        for (const auto* alert : members) {
            if (is_inhibited(*alert, alerts, start_ + now)) continue;
            reported.insert(
                fmt::format("{} {} {}", alert->key.tier, alert->key.name, alert->key.node));
        }
        if (!std::ranges::includes(group.reported, reported))
            sent.push_back(fmt::format("{}", fmt::join(reported, ", ")));
        group.reported = std::move(reported);
    }
    return sent;
}

}  // namespace druidwatch::simulation
