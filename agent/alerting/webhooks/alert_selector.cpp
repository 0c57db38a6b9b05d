#include "alerting/webhooks/alert_selector.hpp"

#include <algorithm>
#include <functional>

#include "invariants/catalog.hpp"

namespace druidwatch::alerting {

namespace {

using invariants::Severity;

/// An alert may fire without its fault: after a restart of the agent, or while it is kept open.
/// Such an alert must not hide a new fault.
AlertState state_as_cause(const Alert& cause, const Alert& alert, bool is_new) {
    if (cause.basis == Basis::remembered) return AlertState::pending;
    // It may end before its message is due. Then nobody would hear of either alert.
    if (is_new && cause.state == AlertState::firing) return AlertState::pending;
    const bool was_over = cause.over && !cause.over->may_return &&
                          cause.over->since + AlertSelector::recovery < alert.firing_since;
    return was_over ? AlertState::resolved : cause.state;
}

/// Finds the alerts that may have caused another one.
class Causes {
  public:
    /// `is_new` says whether an alert has not fired for `group_wait` yet.
    Causes(std::span<const Alert> alerts, Severity least, std::function<bool(const Alert&)> is_new)
        : is_new_(std::move(is_new)) {
        for (const auto& alert : alerts) {
            if (!alert.in_maintenance && alert.severity <= std::min(least, Severity::warning))
                by_row_[{alert.key.tier, alert.key.name}].push_back(&alert);
        }
    }

    /// A warning never stands for a critical alert.
    bool has(const Alert& alert, AlertState state) {
        const auto* row = invariants::find({alert.key.tier, alert.key.name});
        return row && std::ranges::any_of(row->because_of, [&](invariants::InvariantId id) {
                   const bool needs_same_node =
                       invariants::on_the_same_node(*row, *invariants::find(id));
                   const bool needs_same_data_source =
                       of_the_same_data_source(*row, *invariants::find(id));
                   return std::ranges::any_of(by_row_[id], [&](const Alert* cause) {
                       return state_as_cause(*cause, alert, is_new_(*cause)) == state &&
                              cause->severity <= alert.severity &&
                              (!needs_same_node || cause->key.node == alert.key.node) &&
                              (!needs_same_data_source ||
                               cause->key.data_source == alert.key.data_source);
                   });
               });
    }

  private:
    std::function<bool(const Alert&)> is_new_;
    std::map<invariants::InvariantId, std::vector<const Alert*>> by_row_;
};

}  // namespace

std::set<AlertKey> AlertSelector::select(std::span<const Alert> alerts, Severity least,
                                         Monotonic now, bool is_cause_untold) {
    auto before = std::exchange(waits_, {});
    Causes causes(alerts, least, [&](const Alert& cause) {
        const auto wait = before.find(cause.key);
        return wait == before.end() ||
               (!wait->second.is_over && now < wait->second.fired + group_wait);
    });
    std::set<AlertKey> selected;
    std::set<AlertKey> batch;
    bool is_batch_due = false;
    for (const auto& alert : alerts) {
        if (!is_sent_as_firing(alert) || alert.severity > least) continue;
        auto& wait = waits_[alert.key] = before.try_emplace(alert.key, Wait{now}).first->second;
        // An alert that is only kept after its end stays a consequence.
        if (causes.has(alert, AlertState::firing) ||
            (alert.basis == Basis::kept && now < wait.inhibited_until))
            wait.inhibited_until = now + recovery;
        if (is_cause_untold && alert.severity == Severity::critical) wait.inhibited_until = {};
        if (now < wait.inhibited_until ||
            (now < wait.fired + cause_awaited && causes.has(alert, AlertState::pending)))
            continue;
        (wait.is_over ? selected : batch).insert(alert.key);
        if (!wait.is_over && now >= wait.fired + group_wait) is_batch_due = true;
    }
    if (!is_batch_due) return selected;
    for (const auto& key : batch) waits_[key].is_over = true;
    selected.merge(batch);
    return selected;
}

}  // namespace druidwatch::alerting
