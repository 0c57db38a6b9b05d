#include "alerting/delivery/webhook_outbox.hpp"

#include <algorithm>

#include "invariants/catalog.hpp"

namespace druidwatch::alerting {

namespace {

using invariants::Severity;

/// Finds the alerts that may have caused another one.
class Causes {
  public:
    Causes(std::span<const Alert> alerts, Severity least) {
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
                   return std::ranges::any_of(by_row_[id], [&](const Alert* cause) {
                       return cause->state == state && cause->severity <= alert.severity &&
                              (!needs_same_node || cause->key.node == alert.key.node);
                   });
               });
    }

  private:
    std::map<invariants::InvariantId, std::vector<const Alert*>> by_row_;
};

}  // namespace

std::vector<Alert> WebhookOutbox::beginnings(Cluster& state, std::span<const Alert> alerts,
                                             Severity least, Monotonic now) {
    Causes causes(alerts, least);
    auto before = std::exchange(state.untold, {});
    std::vector<Alert> ready;
    bool is_due = false;
    for (const auto& alert : alerts) {
        const bool was_told =
            state.told.contains(alert.key) && state.told[alert.key].severity <= alert.severity;
        if (was_told || !is_sent_as_firing(alert) || alert.severity > least) continue;
        auto& wait = state.untold[alert.key] =
            before.try_emplace(alert.key, Wait{now}).first->second;
        // An alert that is only kept after its end stays a consequence.
        if (causes.has(alert, AlertState::firing) || (alert.kept && now < wait.inhibited_until))
            wait.inhibited_until = now + recovery;
        if (now < wait.inhibited_until ||
            (now < wait.fired + cause_awaited && causes.has(alert, AlertState::pending)))
            continue;
        ready.push_back(alert);
        is_due = is_due || now >= wait.fired + group_wait;
    }
    return is_due ? ready : std::vector<Alert>();
}

void WebhookOutbox::update(const std::string& cluster, std::span<const Alert> alerts,
                           Severity least, Monotonic now) {
    std::map<AlertKey, const Alert*> current;
    for (const auto& alert : alerts) {
        current[alert.key] = &alert;
        if (!alert.ends_elsewhere) continue;
        clusters_.erase(alert.key.cluster);
        due_.erase(alert.key.cluster);
    }
    auto& state = clusters_[cluster];
    Notification message{cluster, beginnings(state, alerts, least, now)};
    for (const auto& [key, told] : state.told) {
        const auto* alert = current[key];
        if (alert && alert->state == AlertState::firing) {
            if (!state.untold.contains(key)) message.still_firing.push_back(told);
            continue;
        }
        auto& ended = message.news.emplace_back(told);
        ended.state = AlertState::resolved;
        ended.resolved_at = alert && alert->state == AlertState::resolved
                                ? alert->resolved_at
                                : WallTime::max();  // sent as now
    }
    std::ranges::sort(message.news, is_worse);
    due_.erase(cluster);
    if (!message.news.empty()) due_[cluster] = std::move(message);
}

std::optional<Notification> WebhookOutbox::next() const {
    if (due_.empty()) return {};
    const auto rank = [this](const auto& one) {
        const auto& worst = one.second.news.front();
        return std::tuple(clusters_.at(one.first).failures, worst.state, worst.severity);
    };
    return std::ranges::min_element(due_, {}, rank)->second;
}

void WebhookOutbox::report(const Notification& sent, bool accepted) {
    auto& state = clusters_[sent.cluster];
    state.failures = accepted ? 0 : state.failures + 1;
    if (!accepted) return;
    due_.erase(sent.cluster);
    for (const auto& alert : sent.news) {
        state.told.erase(alert.key);
        if (alert.state == AlertState::firing) state.told.emplace(alert.key, alert);
    }
}

std::vector<Alert> WebhookOutbox::told(const std::string& cluster) const {
    std::vector<Alert> alerts;
    for (const auto& [key, alert] : clusters_.at(cluster).told) alerts.push_back(alert);
    return alerts;
}

}  // namespace druidwatch::alerting
