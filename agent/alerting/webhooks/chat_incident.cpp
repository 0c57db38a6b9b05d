#include "alerting/webhooks/chat_incident.hpp"

#include <fmt/ranges.h>

#include "alerting/runbooks.hpp"

namespace druidwatch::alerting {
namespace {

using incidents::Incident;
using invariants::Severity;

/// The Coordinator and the Overlord of a master fail together, and have one runbook.
std::string topic_of(const Alert& alert) {
    return fmt::format("{} {} {}", name_of(alert.severity),
                       invariants::runbook_of({alert.key.tier, alert.key.name}),
                       subject_of(alert.key));
}

bool needs_repair(const Alert& alert) { return !alert.over || alert.over->may_return; }

const invariants::Invariant* row_of_alert(const Alert& alert) {
    return invariants::find({alert.key.tier, alert.key.name});
}

}  // namespace

void ChatIncident::update(std::span<const Alert> alerts, const Incident* incident,
                          std::set<AlertKey>& unsent, Monotonic now) {
    if (incident) critical_until_ = std::max(critical_until_, incident->critical_until);
    auto faults = take_faults(alerts, incident, unsent);
    // If the history has lost the incident, its alerts say whether it goes on.
    const bool goes_on = incident ? !incident->ended : !faults.empty();
    if (goes_on && (is_open() || !faults.empty())) {
        follow(std::move(faults), now);
        if (incident) alert_->news->incident = *incident;
    } else if (is_open()) {
        end_with(incident, alerts);
    }
    hold_back(alerts, unsent, now);
}

/// The alerts that the chat has been told of, or must be told of now.
std::vector<Alert> ChatIncident::take_faults(std::span<const Alert> alerts,
                                             const Incident* incident,
                                             std::set<AlertKey>& unsent) const {
    const bool has_incident = incident && !incident->ended;
    std::vector<Alert> faults;
    if (!has_incident && !is_open()) return faults;
    for (const auto& alert : alerts) {
        if (alert.state != AlertState::firing) continue;
        const bool is_known = is_open() && alert_->news->topics.faults.contains(topic_of(alert));
        // A further fault that has ended already is worth no update.
        const bool is_new = has_incident && (needs_repair(alert) || !is_open()) &&
                            unsent.contains(alert.key) &&
                            std::ranges::count(incident->fired, row_of_alert(alert)) > 0;
        if (!is_known && !is_new) continue;
        unsent.erase(alert.key);
        faults.push_back(alert);
    }
    std::ranges::sort(faults, {}, [](const Alert& one) {
        return std::tuple(!needs_repair(one), one.severity, -one.firing_since.time_since_epoch(),
                          one.key);
    });
    return faults;
}

void ChatIncident::follow(std::vector<Alert> faults, Monotonic now) {
    if (!is_open())
        alert_ = {{},
                  {{"alertname", "DruidHaIncident"}, {"druid_cluster", faults.front().key.cluster}},
                  false,
                  IncidentNews()};
    auto& news = *alert_->news;
    std::set<std::string> topics;
    for (const auto& fault : faults) topics.insert(topic_of(fault));
    const bool is_worse_now = !std::ranges::includes(news.topics.faults, topics);
    news.topics.faults = std::move(topics);

    // While a fault comes and goes, or lacks its evidence, the step stays what it was.
    std::string step;
    if (!faults.empty() && needs_repair(faults.front()))
        step = faults.front().is_violated() || is_worse_now ? first_step(faults.front())
                                                            : news.topics.step;
    if (is_recovering(faults)) step = "Wait for the all-clear.";
    if (std::exchange(next_step_, step) != step || !next_step_since_) next_step_since_ = now;
    if (is_worse_now ||
        now - *next_step_since_ >= (step.empty() ? all_clear_awaited : step_settles))
        news.topics.step = step;

    if (!faults.empty()) static_cast<Alert&>(*alert_) = faults.front();
    news.faults = std::move(faults);
}

bool ChatIncident::is_repaired() const {
    return is_open() && std::ranges::all_of(alert_->news->faults,
                                            [](const Alert& one) { return one.over.has_value(); });
}

void ChatIncident::end_with(const Incident* incident, std::span<const Alert> alerts) {
    const auto unrepaired = std::ranges::find_if(alerts, [&](const Alert& alert) {
        return alert.lacks_repair() &&
               (alert.key == alert_->key ||
                (incident && std::ranges::count(incident->fired, row_of_alert(alert)) > 0));
    });
    if (unrepaired != alerts.end()) {
        alert_->is_withdrawn = true;
        alert_->basis = unrepaired->basis;
    }
    std::set<std::string_view> all_clears;
    for (const auto& alert : alerts) {
        const bool is_of_incident = alert.key == alert_->key ||
                                    (incident && alert.firing_since >= incident->began &&
                                     std::ranges::count(incident->fired, row_of_alert(alert)) > 0);
        if (is_of_incident && !alert.all_clear.empty()) all_clears.insert(alert.all_clear);
    }
    alert_->all_clear = fmt::format("{}", fmt::join(all_clears, " "));
    alert_->state = AlertState::resolved;
    alert_->news = IncidentNews{.incident = incident ? *incident : Incident()};
}

void ChatIncident::hold_back(std::span<const Alert> alerts, std::set<AlertKey>& unsent,
                             Monotonic now) {
    if (is_open() && alert_->severity == Severity::critical) {
        quiet_until_ = now + recovery;
        for (const auto& alert : alerts)
            newest_fault_ = std::max(newest_fault_, alert.violated_since);
    }
    auto before = std::exchange(held_since_, {});
    if (alert_) alert_->news->warnings.clear();
    for (const auto& alert : alerts) {
        if (!unsent.contains(alert.key)) continue;
        const auto* row = row_of_alert(alert);
        if (alert.severity == Severity::critical ||
            alert.violated_since > std::max(critical_until_, newest_fault_))
            continue;
        // The all-clear stands for the alerts that only tell of the incident's past.
        if (row && row->is_event) {
            unsent.erase(alert.key);
        } else if (now < quiet_until_) {
            const auto since = held_since_[alert.key] =
                before.try_emplace(alert.key, now).first->second;
            if (now - since < warnings_wait) unsent.erase(alert.key);
            if (!alert.over) alert_->news->warnings.insert(alert.summary);
        }
    }
}

}  // namespace druidwatch::alerting
