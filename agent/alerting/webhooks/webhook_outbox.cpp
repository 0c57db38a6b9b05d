#include "alerting/webhooks/webhook_outbox.hpp"

#include <algorithm>
#include <ranges>

#include "alerting/maintenance.hpp"

namespace druidwatch::alerting {

namespace {

/// `alert_object` writes no end that lies in the future.
constexpr auto ends_when_sent = WallTime::max();

/// Urgent alerts have messages of their own, which wait for the answer to no other message.
bool is_urgent(const Alert& alert) {
    return alert.state == AlertState::firing && alert.severity == invariants::Severity::critical;
}

/// Whether a critical fault lasts that no maintenance window covers.
bool needs_person(const NotifiedAlert& alert) {
    const auto lasts = [](const Alert& one) {
        return is_urgent(one) && is_present(one) && !one.in_maintenance;
    };
    return alert.news ? std::ranges::any_of(alert.news->faults, lasts) : lasts(alert);
}

/// 1 s, 2 s, 4 s, and so on.
milliseconds pause_after(int failures) {
    return std::min<milliseconds>(1s * (1 << std::min(failures - 1, 5)),
                                  WebhookOutbox::longest_retry);
}

/// Removes alerts from the end of the list until `fits` is true, or only `least` are left.
void shorten(std::vector<NotifiedAlert>& list, std::ptrdiff_t least, const auto& fits) {
    if (fits()) return;
    const auto all = list;
    const auto keep = [&](std::ptrdiff_t count) { list.assign(all.begin(), all.begin() + count); };
    const auto counts = std::views::iota(least + 1, std::ssize(all) + 1);
    const auto too_many = std::ranges::partition_point(counts, [&](std::ptrdiff_t count) {
        keep(count);
        return fits();
    });
    keep(too_many == counts.end() ? std::ssize(all) : *too_many - 1);
}

}  // namespace

void WebhookOutbox::Entry::resolve(WallTime at, bool is_withdrawn) {
    is_held = false;
    alert.is_reminder = false;
    if (alert.state == AlertState::resolved) return;
    alert.state = AlertState::resolved;
    alert.resolved_at = at;
    alert.is_withdrawn = is_withdrawn;
}

bool WebhookOutbox::update(const std::string& cluster, std::span<const Alert> alerts,
                           const LabelSet& own_labels, Monotonic now,
                           const incidents::Incident* incident, const ToldByPeers& peers) {
    std::vector<Alert> matching;
    if (!settings_.match.empty()) {
        std::ranges::copy_if(alerts, std::back_inserter(matching), [&](const Alert& alert) {
            return has_labels(labels_of(alert, own_labels), settings_.match);
        });
        alerts = matching;
        // Unless the receiver gets the whole cluster, the incident may be about other alerts.
        auto of_cluster = own_labels;
        of_cluster.emplace("druid_cluster", cluster);
        if (!has_labels(of_cluster, settings_.match)) incident = nullptr;
    }
    auto& state = clusters_[cluster];
    auto unsent = state.selector.select(alerts, settings_.least, now, state.owes_all_clear);
    std::map<AlertKey, const Alert*> current;
    for (const auto& alert : alerts) current[alert.key] = &alert;
    // Neither an inhibition nor a maintenance window resolves an alert that was sent.
    const auto was_sent = [&](const LabelSet& labels) {
        return state.entries.contains(labels) && state.entries[labels].may_be_open();
    };
    bool has_forgotten = false;
    if (settings_.tells_incidents) {
        std::erase_if(unsent, [&](const AlertKey& key) {
            return was_sent(labels_of(*current[key], own_labels));
        });
        state.incident.update(alerts, incident, unsent, now);
        std::erase_if(unsent, [&](const AlertKey& key) { return current[key]->over.has_value(); });
        state.is_broken = incident && !incident->ended && incident->has(history::PartState::broken);
        has_forgotten = update_incident(state);
    }
    std::set<LabelSet> firing;
    for (const auto& alert : alerts) {
        if (alert.state != AlertState::firing) continue;
        auto labels = labels_of(alert, own_labels);
        if (!was_sent(labels) && !unsent.contains(alert.key)) continue;
        state.entries[labels].alert = {alert, labels};
        firing.insert(std::move(labels));
    }
    for (auto& [labels, entry] : state.entries) {
        if (firing.contains(labels) || (entry.alert.news && settings_.tells_incidents)) continue;
        const auto* alert = current[entry.alert.key];
        const bool has_resolved = alert && alert->state == AlertState::resolved;
        const bool has_other_labels = alert && alert->state == AlertState::firing;
        const bool lacks_repair = alert && alert->lacks_repair();
        entry.resolve(has_resolved ? alert->resolved_at : ends_when_sent,
                      has_other_labels || lacks_repair);
        if (has_resolved) entry.alert.all_clear = alert->all_clear;
        if (lacks_repair) entry.alert.basis = alert->basis;
    }
    if (settings_.tells_incidents) join_ends_of_warnings(state, now);
    plan_reminders(state, now);
    const bool has_learned = follow_peers(state, peers, now);
    return forget_finished(state) || has_forgotten || has_learned;
}

/// A message of a peer counts only if this agent has the same to say. Otherwise two agents that see
/// the end of a fault at different times would correct each other. Returns true if any has counted.
bool WebhookOutbox::follow_peers(Cluster& cluster, const ToldByPeers& peers, Monotonic now) {
    bool has_learned = false;
    for (auto& [labels, entry] : cluster.entries) {
        auto& last = cluster.last_messages[labels];
        last.needed_at = now;
        const auto* told = peers.last_about(labels);
        entry.next_number = std::max(last.number, told ? told->number : 0) + 1;
        if (told && told->state == entry.alert.state && !entry.is_being_sent) {
            if (told->number > last.number) {
                last.number = told->number;
                if (entry.at_receiver != told->state) entry.told = told->topics;
                entry.at_receiver = told->state;
                entry.told_at = now;
                entry.alert.is_reminder = false;
                has_learned = true;
            }
            if (told->number == last.number && entry.needs_update() &&
                told->topics.covers(entry.alert.news->topics))
                entry.told = told->topics;
        }
        if (!entry.differs() || entry.is_held || !entry.due_since) entry.due_since = now;
        entry.waits_for_peers_until = {};
        if (peers.senders_before > 0 && entry.differs())
            entry.waits_for_peers_until =
                *entry.due_since +
                peers.senders_before * (is_urgent(entry.alert) ? page_waits : other_message_waits);
    }
    std::erase_if(cluster.last_messages, [&](const auto& one) {
        return now - one.second.needed_at > LastMessage::kept_for;
    });
    return has_learned;
}

bool WebhookOutbox::waits_for_peers(Monotonic now) const {
    for (const auto& [name, cluster] : clusters_) {
        for (const auto& [labels, entry] : cluster.entries) {
            if (now < entry.waits_for_peers_until) return true;
        }
    }
    return false;
}

ToldByAlert WebhookOutbox::told() const {
    ToldByAlert all;
    for (const auto& [name, cluster] : clusters_) {
        for (const auto& [labels, last] : cluster.last_messages) {
            if (last.number == 0) continue;
            const auto entry = cluster.entries.find(labels);
            if (entry == cluster.entries.end()) {
                all[labels] = {last.number};
            } else if (const auto state = entry->second.at_receiver) {
                all[labels] = {last.number, *state, entry->second.told};
            }
        }
    }
    return all;
}

void WebhookOutbox::plan_reminders(Cluster& cluster, Monotonic now) const {
    for (auto& [labels, entry] : cluster.entries) {
        if (!entry.told_at) entry.told_at = now;
        entry.alert.is_reminder = settings_.reminds_after > 0ms &&
                                  now - *entry.told_at >= settings_.reminds_after &&
                                  entry.at_receiver != AlertState::resolved &&
                                  !entry.needs_update() && needs_person(entry.alert);
    }
}

/// After one repair, the warnings of a fault end one by one. A chat gets these ends together.
void WebhookOutbox::join_ends_of_warnings(Cluster& cluster, Monotonic now) {
    constexpr milliseconds of_one_fault = 2min;  // between the beginnings of two warnings
    constexpr milliseconds longest_wait = 1min;
    const auto is_warning = [](const Entry& entry) {
        return !entry.alert.news && entry.alert.severity == invariants::Severity::warning;
    };
    auto warnings = cluster.entries | std::views::values | std::views::filter(is_warning);
    for (auto& entry : warnings) {
        const bool fires = entry.alert.state == AlertState::firing;
        if (fires) entry.fired_until = now;
        entry.is_held =
            !fires && !entry.alert.is_withdrawn && now < entry.fired_until + longest_wait &&
            std::ranges::any_of(
                warnings,
                [&](const Entry& other) {
                    return other.alert.state == AlertState::firing &&
                           abs(other.alert.violated_since - entry.alert.violated_since) <=
                               of_one_fault;
                });
    }
}

/// Returns true if it has forgotten a fault, which is then news again if it returns.
bool WebhookOutbox::update_incident(Cluster& cluster) {
    const auto& alert = cluster.incident.alert();
    if (!alert) return false;
    const auto known = cluster.entries.find(alert->labels);
    const bool was_told = known != cluster.entries.end() && known->second.may_be_open();
    // If the faults are over before the first message, the chat gets only the all-clear.
    const bool owed_all_clear =
        std::exchange(cluster.owes_all_clear, !was_told && cluster.incident.is_repaired());
    if (cluster.owes_all_clear || (!cluster.incident.is_open() && !was_told && !owed_all_clear)) {
        cluster.entries.erase(alert->labels);
        return false;
    }
    auto& entry = cluster.entries[alert->labels];
    if (owed_all_clear && !cluster.incident.is_open()) entry.at_receiver.reset();
    entry.alert = *alert;
    entry.alert.news->is_update = entry.at_receiver == AlertState::firing;
    // If the chat was down at the end of the incident, the next one may have begun.
    entry.is_held = cluster.is_broken && !cluster.incident.is_open();
    return std::erase_if(entry.told.faults, [&](const auto& one) {
               return !alert->news->topics.faults.contains(one);
           }) > 0;
}

void WebhookOutbox::keep_only(const std::set<std::string>& clusters) {
    for (auto& [name, cluster] : clusters_) {
        if (clusters.contains(name)) continue;
        for (auto& [labels, entry] : cluster.entries) entry.resolve(ends_when_sent, true);
        cluster.selector = {};
        cluster.incident = {};
        cluster.owes_all_clear = false;
        forget_finished(cluster);
    }
}

bool WebhookOutbox::forget_finished(Cluster& cluster) const {
    const auto count = std::erase_if(cluster.entries, [this](const auto& item) {
        const Entry& entry = item.second;
        return entry.alert.state == AlertState::resolved && !entry.is_being_sent &&
               entry.open_repetitions == 0 && (!entry.differs() || !settings_.sends_resolved);
    });
    return count > 0;
}

void WebhookOutbox::forget_failures() {
    for (auto& [name, cluster] : clusters_) {
        for (auto& [labels, entry] : cluster.entries) entry.attempts = {};
    }
}

std::optional<Monotonic> WebhookOutbox::due_at(const Entry& entry) const {
    // The receiver could process two open requests about one alert in the wrong order.
    if (!entry.differs() || entry.is_being_sent || entry.open_repetitions > 0) return {};
    if (entry.is_held && entry.alert.state == AlertState::resolved) return {};
    if (has_ordinary_request_ && !is_urgent(entry.alert)) return {};
    const auto spacing = std::max(settings_.spacing, has_open_requests() ? careful_spacing : 0ms);
    return std::max({entry.attempts.not_before, entry.waits_for_peers_until, paused_until_,
                     last_request_ + spacing});
}

std::optional<Monotonic> WebhookOutbox::next_due() const {
    std::optional<Monotonic> first;
    for (const auto& [name, cluster] : clusters_) {
        for (const auto& [labels, entry] : cluster.entries) {
            if (const auto due = due_at(entry)) first = std::min(*due, first.value_or(*due));
        }
    }
    return first;
}

/// The most urgent alert that is due, and the alerts that may share its message. A new alert never
/// joins alerts that have failed, because they may be the reason.
std::vector<const WebhookOutbox::Entry*> WebhookOutbox::most_urgent(Monotonic now) const {
    std::vector<const Entry*> due;
    for (const auto& [name, cluster] : clusters_) {
        for (const auto& [labels, entry] : cluster.entries) {
            if (const auto at = due_at(entry); at && *at <= now) due.push_back(&entry);
        }
    }
    if (due.empty()) return due;
    const auto group = [](const Entry* entry) {
        return std::tuple(!is_urgent(entry->alert), entry->attempts.not_before,
                          entry->attempts.most_alerts, std::string_view(entry->alert.key.cluster));
    };
    const auto first = group(std::ranges::min(due, {}, group));
    std::erase_if(due, [&](const Entry* entry) { return group(entry) != first; });
    std::ranges::sort(due, {}, [](const Entry* entry) {
        const auto& key = entry->alert.key;
        // The catalog begins with the tiers that the others need.
        return std::tuple(!entry->alert.news, entry->alert.state, entry->alert.severity,
                          invariants::find({key.tier, key.name}), key);
    });
    return due;
}

Notification WebhookOutbox::compose(const std::vector<const Entry*>& entries) const {
    const auto most_alerts = entries.front()->attempts.most_alerts;
    Notification message{.cluster = entries.front()->alert.key.cluster};
    const auto& cluster = clusters_.at(message.cluster);
    message.is_during_incident = cluster.is_broken || cluster.incident.is_open();
    const auto fits = [&] { return settings_.fits(message); };
    for (const auto* entry : entries) {
        message.news.push_back(entry->alert);
        if (message.news.size() >= most_alerts) break;
    }
    shorten(message.news, 1, fits);
    message.is_brief = most_alerts == 0 || !fits();

    std::ptrdiff_t firing = 0;
    const bool may_repeat = settings_.repeats_firing && most_alerts == unlimited;
    for (const auto& [labels, entry] : cluster.entries) {
        if (entry.alert.state != AlertState::firing) continue;
        ++firing;
        if (may_repeat && !entry.differs() && !entry.is_being_sent &&
            entry.attempts.most_alerts == unlimited)
            message.still_firing.push_back(entry.alert);
    }
    shorten(message.still_firing, 0, fits);
    firing -= std::ranges::count(message.news, AlertState::firing, &Alert::state);
    message.left_out = static_cast<std::size_t>(firing) - message.still_firing.size();
    return message;
}

std::optional<Notification> WebhookOutbox::take(Monotonic now) {
    const auto due = most_urgent(now);
    if (due.empty()) return {};
    auto message = compose(due);
    auto& entries = clusters_.at(message.cluster).entries;
    for (const auto& alert : message.news) entries.at(alert.labels).is_being_sent = true;
    for (const auto& alert : message.still_firing) ++entries.at(alert.labels).open_repetitions;
    ++open_requests_;
    if (!is_urgent(message.news.front())) has_ordinary_request_ = true;
    last_request_ = now;
    return message;
}

void WebhookOutbox::report(const Notification& sent, const SendResult& result, Monotonic now) {
    using enum SendResult::Outcome;
    const auto outcome = result.outcome;
    --open_requests_;
    if (!is_urgent(sent.news.front())) has_ordinary_request_ = false;
    auto& cluster = clusters_.at(sent.cluster);
    for (const auto& alert : sent.still_firing) --cluster.entries.at(alert.labels).open_repetitions;
    for (const auto& alert : sent.news) {
        auto& entry = cluster.entries.at(alert.labels);
        auto& attempts = entry.attempts;
        entry.is_being_sent = false;
        if (outcome == delivered) {
            entry.at_receiver = alert.state;
            if (alert.news) entry.told = alert.news->topics;
            entry.told_at = now;
            entry.alert.is_reminder = false;
            cluster.last_messages[alert.labels] = {entry.next_number++, now};
            attempts = {.most_alerts = attempts.most_alerts};
        } else if (outcome == content_refused && attempts.most_alerts > 0) {
            attempts.most_alerts = sent.news.size() / (sent.still_firing.empty() ? 2 : 1);
            attempts.not_before = now;
        } else {
            if (outcome == uncertain) entry.at_receiver.reset();
            attempts.not_before = now + pause_after(++attempts.failures);
            if (outcome == throttled) paused_until_ = std::max(paused_until_, attempts.not_before);
        }
    }
    if (outcome != delivered)
        paused_until_ =
            std::max({paused_until_, last_request_ + careful_spacing, now + result.retry_after});
    forget_finished(cluster);
}

std::size_t WebhookOutbox::waiting() const {
    std::ptrdiff_t count = 0;
    for (const auto& [name, cluster] : clusters_)
        count += std::ranges::count_if(cluster.entries | std::views::values, &Entry::differs);
    return static_cast<std::size_t>(count);
}

bool WebhookOutbox::has_failed_alerts() const {
    for (const auto& [name, cluster] : clusters_) {
        for (const auto& [labels, entry] : cluster.entries) {
            if (entry.differs() && entry.attempts.failures > 0) return true;
        }
    }
    return false;
}

std::vector<WebhookOutbox::OpenAlert> WebhookOutbox::open_alerts(const std::string& cluster) const {
    std::vector<OpenAlert> open;
    for (const auto& [labels, entry] : clusters_.at(cluster).entries) {
        if (entry.may_be_open())
            open.push_back({entry.alert, entry.at_receiver.has_value() && !entry.is_being_sent &&
                                             !entry.needs_update()});
    }
    return open;
}

void WebhookOutbox::restore(const OpenAlert& open) {
    auto& cluster = clusters_[open.alert.key.cluster];
    // If the disk answers late, this run may have newer knowledge.
    if (cluster.entries.contains(open.alert.labels) ||
        (open.alert.news && cluster.incident.is_open()))
        return;
    auto& entry = cluster.entries[open.alert.labels];
    entry.alert = open.alert;
    entry.alert.state = AlertState::firing;  // until `update` or `keep_only` says otherwise
    entry.at_receiver = open.is_confirmed ? std::optional(AlertState::firing) : std::nullopt;
    if (open.is_confirmed) cluster.last_messages[open.alert.labels].number = 1;
    if (!open.alert.news) return;
    entry.told = open.alert.news->topics;
    cluster.incident.restore(entry.alert);
}

}  // namespace druidwatch::alerting
