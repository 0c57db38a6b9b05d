#include "watch/changes.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

namespace druidwatch::watch {
namespace {

using alerting::Alert;
using alerting::AlertState;

std::string name_of(Tier tier, std::string_view name, std::string_view node) {
    return fmt::format("{} {}{}{}", tier, name, node.empty() ? "" : " ", node);
}

std::map<std::string, const invariants::Verdict*> by_name(const invariants::Evaluation& evaluated) {
    std::map<std::string, const invariants::Verdict*> verdicts;
    for (const auto& [row, of_row] : evaluated) {
        for (const auto& verdict : of_row) {
            verdicts[name_of(row->id.tier, row->id.name, verdict.node)] = &verdict;
        }
    }
    return verdicts;
}

/// What to say about an alert that was in one state and is in another; empty if nothing. An alert
/// that is not there counts as resolved.
std::string_view message_of(AlertState before, AlertState now) {
    if (before == now) return {};
    if (now == AlertState::pending) return "a hold begins";
    if (now == AlertState::firing) return "the hold has ended: the alert fires";
    return before == AlertState::pending ? "the fault ended before the hold" : "the alert resolves";
}

}  // namespace

std::vector<Change> changes_of_verdicts(const invariants::Evaluation& before,
                                        const invariants::Evaluation& now) {
    std::vector<Change> changes;
    const auto old = by_name(before);
    for (const auto& [name, verdict] : by_name(now)) {
        const auto last = old.find(name);
        const auto was = last == old.end() ? invariants::State::unknown : last->second->state;
        if (was == verdict->state) continue;
        changes.push_back(
            {fmt::format("{} → {}", invariants::name_of(was), invariants::name_of(verdict->state)),
             name, verdict->text});
    }
    return changes;
}

std::vector<Change> changes_of_alerts(const std::vector<Alert>& before,
                                      const std::vector<Alert>& now) {
    const auto state_in = [](const std::vector<Alert>& alerts, const Alert& wanted) {
        const auto found = std::ranges::find(alerts, wanted.key, &Alert::key);
        return found == alerts.end() ? AlertState::resolved : found->state;
    };
    std::vector<Change> changes;
    const auto add = [&](const Alert& alert, AlertState was, AlertState is) {
        const auto message = message_of(was, is);
        if (message.empty()) return;
        const auto& key = alert.key;
        changes.push_back({std::string(message), name_of(key.tier, key.name, subject_of(key)),
                           alert.description});
    };
    for (const auto& alert : now) add(alert, state_in(before, alert), alert.state);
    for (const auto& alert : before) {
        const bool is_gone = std::ranges::find(now, alert.key, &Alert::key) == now.end();
        if (is_gone) add(alert, alert.state, AlertState::resolved);
    }
    return changes;
}

}  // namespace druidwatch::watch
