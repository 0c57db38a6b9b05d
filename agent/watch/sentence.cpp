#include "watch/sentence.hpp"

#include <fmt/format.h>

namespace druidwatch::watch {
namespace {

using alerting::Alert;
using alerting::AlertState;
using invariants::Headroom;
using invariants::Severity;
using invariants::State;

/// Whether something is wrong now. An event is no fault.
bool is_open_fault(const Alert& alert) {
    return alert.state != AlertState::resolved && alert.violated_now &&
           alert.severity <= Severity::warning;
}

/// A consequence is left out while its cause is an open fault, too. It may outlast the cause.
bool is_told_by_its_cause(const Alert& alert, const std::vector<Alert>& alerts) {
    return !alert.probable_cause.empty() && std::ranges::any_of(alerts, [&](const Alert& other) {
        return is_open_fault(other) &&
               invariants::to_string({other.key.tier, other.key.name}) == alert.probable_cause;
    });
}

std::string_view phrase_of(const Alert& alert) {
    const auto* row = invariants::find({alert.key.tier, alert.key.name});
    return row ? row->phrase : std::string_view("has a problem");
}

std::string_view node_kind(std::string_view tier) {
    if (tier == "zookeeper") return "ZooKeeper member";
    if (tier == "metadata") return "metadata store node";
    if (tier == "coordinator") return "Coordinator";
    if (tier == "overlord") return "Overlord";
    if (tier == "broker") return "Broker";
    return "balancer";
}

/// How many more nodes of each tier may fail: " Spare: 1 ZooKeeper member, no Overlord." Balancers
/// are left out: one address may move from host to host, so it does not tell what the next failure
/// does.
std::string spare_nodes(const std::vector<Headroom>& headroom) {
    std::string text;
    for (const auto& [tier, nodes] : headroom) {
        if (tier == "balancer" || !nodes) continue;
        text += text.empty() ? " Spare: " : ", ";
        text.append(*nodes > 0 ? std::to_string(*nodes) : "no").append(" ").append(node_kind(tier));
        if (*nodes > 1) text += 's';
    }
    return text.empty() ? text : text + '.';
}

std::string first_unknown(const std::vector<alerting::JudgedInvariant>& judged) {
    for (const auto& [invariant, verdicts] : judged) {
        for (const auto& verdict : verdicts) {
            if (verdict.state == State::unknown && !verdict.text.empty()) return verdict.text;
        }
    }
    return "Nothing was asked yet.";
}

}  // namespace

std::string sentence(const std::string& cluster, const std::vector<Alert>& alerts,
                     const std::vector<alerting::JudgedInvariant>& judged,
                     const std::vector<Headroom>& headroom, WallTime now) {
    const auto worst = std::ranges::find_if(alerts, [&](const Alert& alert) {
        return is_open_fault(alert) && !is_told_by_its_cause(alert, alerts);
    });
    if (worst != alerts.end()) {
        return fmt::format("{} {}, for {}.", cluster, phrase_of(*worst),
                           human(now - worst->violated_since));
    }
    // If the headroom is negative or unknown but no alert says why, the proof is still missing.
    const bool clear = std::ranges::all_of(
        headroom, [](const Headroom& tier) { return tier.nodes.value_or(-1) >= 0; });
    if (!clear)
        return fmt::format("It is not known whether {} is healthy. {}", cluster,
                           first_unknown(judged));
    return cluster + " is healthy." + spare_nodes(headroom);
}

}  // namespace druidwatch::watch
