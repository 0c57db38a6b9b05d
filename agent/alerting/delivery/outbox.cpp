#include "alerting/delivery/outbox.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace druidwatch::alerting {

void Outbox::update(const std::string& cluster, std::span<const Alert> alerts,
                    const PeerAlerts& of_peers, Instant now, milliseconds resolve_delay) {
    for (const auto& alert : alerts) {
        if (alert.ends_elsewhere) {
            erase({alert.key, alert.severity});
        } else if (alert.state != AlertState::pending && !alert.in_maintenance &&
                   alert.basis != Basis::remembered) {
            auto& entry = entries_[{alert.key, alert.severity}];
            entry.is_present = true;
            put(alert, entry, now);
        }
    }
    for (auto at = entries_.lower_bound({{.cluster = cluster}, {}});
         at != entries_.end() && at->first.first.cluster == cluster; ++at) {
        auto& entry = at->second;
        const bool is_missing = !std::exchange(entry.is_present, false);
        if (is_missing && entry.alert.state != AlertState::resolved) {
            auto resolved = entry.alert;
            resolved.state = AlertState::resolved;
            resolved.resolved_at = now.wall;
            put(resolved, entry, now);
        }
        if (entry.alert.state != AlertState::resolved) continue;
        const bool asked_before = of_peers.asked && *of_peers.asked <= entry.changed_at;
        dequeue(entry);
        entry.may_fire_elsewhere =
            asked_before || now.mono < entry.changed_at + resolve_delay ||
            (!of_peers.labels.empty() && of_peers.labels.contains(labels_of(entry.alert)));
        enqueue(entry);
    }
    forget(now.mono);
}

/// Whether the alert has resolved here, but another agent may still send it as firing. The entry
/// stays: if both agents end the alert at the same time, each has still heard that the other one
/// sends it.
bool Outbox::must_wait(const Entry& entry) {
    return entry.may_fire_elsewhere && entry.alert.state == AlertState::resolved;
}

void Outbox::put(const Alert& alert, Entry& entry, Instant now) {
    const bool is_new = entry.version == 0;
    const bool fired = is_new || entry.alert.state == AlertState::resolved;
    if (fired && alert.state == AlertState::firing) entry.fires_here_since = now.wall;
    const auto since = std::max(alert.firing_since, entry.fires_here_since);
    // A new description can wait until the alert is sent again.
    const bool changed = is_new || std::tie(alert.state, since, alert.resolved_at) !=
                                       std::tie(entry.alert.state, entry.alert.firing_since,
                                                entry.alert.resolved_at);
    if (changed) dequeue(entry);
    entry.alert = alert;
    entry.alert.firing_since = since;
    if (!changed) return;
    entry.version = ++last_version_;
    entry.changed_at = now.mono;
    enqueue(entry);
    if (alert.state == AlertState::resolved)
        ends_.emplace_back(now.mono + resolved_stays,
                           Sent{{alert.key, alert.severity}, entry.version});
}

/// An alert that was refused goes alone, after all others.
std::vector<Outbox::Entry*> Outbox::next_batch(Monotonic now) const {
    std::vector<Entry*> chosen;
    Entry* refused = nullptr;
    for (const auto* entries : {&pages_, &queue_}) {
        for (const auto& [place, entry] : *entries) {
            if (chosen.size() == most_at_once_) break;
            if (entries == &queue_ && pages_.contains(place)) continue;
            if (entry->version == entry->tried) {
                if (std::max(std::get<Monotonic>(place), retry_at_) > now + goes_along) break;
                if (entry->sent_at + least_apart > now) continue;
            }
            if (!entry->refused) chosen.push_back(entry);
            if (entry->refused && !refused) refused = entry;
        }
    }
    if (chosen.empty() && refused) return {refused};
    return chosen;
}

std::optional<std::vector<Alert>> Outbox::next(Instant now) {
    forget(now.mono);
    const auto first = next_due();
    if (!first || *first > now.mono) return {};

    std::vector<Alert> batch;
    for (auto* entry : next_batch(now.mono)) {
        dequeue(*entry);
        entry->tried = entry->version;
        entry->sent_at = now.mono;
        enqueue(*entry);
        on_its_way_.push_back({{entry->alert.key, entry->alert.severity}, entry->version});
        batch.push_back(entry->alert);
    }
    return batch;
}

void Outbox::report(Delivery delivery, Instant now) {
    const bool failed = delivery == Delivery::failed;
    if (!failed) backoff_.begin_anew();
    retry_at_ = failed ? now.mono + backoff_.next_pause() : Monotonic::min();
    // Alertmanager does not say which alert of a request is not valid. So each half is sent by
    // itself.
    const bool refused = delivery == Delivery::refused;
    const auto count = on_its_way_.size();
    if (!failed)
        most_at_once_ =
            std::clamp<std::size_t>(refused ? count / 2 : 2 * most_at_once_, 1, batch_limit);
    for (const auto& [key, version] : std::exchange(on_its_way_, {})) {
        const auto found = entries_.find(key);
        if (found == entries_.end()) continue;
        auto& entry = found->second;
        dequeue(entry);
        entry.taken = delivery == Delivery::accepted ? version : 0;
        if (!failed) entry.refused = refused && count == 1;
        if (refused && count > 1) entry.tried = 0;
        enqueue(entry);
    }
}

Outbox::Place Outbox::place_of(const Entry& entry) {
    const auto apart = entry.refused                  ? refused_again
                       : entry.taken == entry.version ? resend_every
                                                      : least_apart;
    return {entry.version == entry.tried ? entry.sent_at + apart : Monotonic::min(),
            entry.alert.severity, entry.version};
}

void Outbox::dequeue(const Entry& entry) {
    queue_.erase(place_of(entry));
    pages_.erase(place_of(entry));
    if (entry.taken != entry.version) --(must_wait(entry) ? waiting_for_peers_ : waiting_);
}

void Outbox::enqueue(Entry& entry) {
    if (!must_wait(entry)) queue_.emplace(place_of(entry), &entry);
    if (entry.taken != entry.version && entry.alert.state == AlertState::firing &&
        entry.alert.severity == invariants::Severity::critical)
        pages_.emplace(place_of(entry), &entry);
    if (entry.taken != entry.version) ++(must_wait(entry) ? waiting_for_peers_ : waiting_);
}

/// A change that was not sent yet is due at once, even while failed requests wait for their retry.
std::optional<Monotonic> Outbox::next_due() const {
    if (!on_its_way_.empty() || queue_.empty()) return {};
    const auto first = std::get<Monotonic>(queue_.begin()->first);
    return first == Monotonic::min() ? first : std::max(first, retry_at_);
}

void Outbox::erase(const Key& key) {
    if (const auto removed = entries_.extract(key)) dequeue(removed.mapped());
}

void Outbox::forget(Monotonic now) {
    for (; !ends_.empty() && ends_.front().first <= now; ends_.pop_front()) {
        const auto& [key, version] = ends_.front().second;
        if (entries_.contains(key) && entries_.at(key).version == version) erase(key);
    }
}

}  // namespace druidwatch::alerting
