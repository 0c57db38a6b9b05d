#include "alerting/delivery/outbox.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace druidwatch::alerting {
namespace {

/// Whether Alertmanager must learn of the change at once. A new description can wait until the
/// alert is sent again.
bool another_state(const Alert& before, const Alert& now) {
    return std::tie(before.state, before.firing_since, before.resolved_at) !=
           std::tie(now.state, now.firing_since, now.resolved_at);
}

}  // namespace

void Outbox::update(std::span<const Alert> alerts, const PeerAlerts& of_peers, Instant now) {
    for (const auto& alert : alerts) {
        if (alert.state == AlertState::pending || alert.in_maintenance || alert.unproved) continue;
        if (alert.ends_elsewhere) {
            entries_.erase(labels_of(alert));
            continue;
        }
        auto& entry = entries_[labels_of(alert)];
        entry.is_present = true;
        put(alert, entry, now);
    }
    for (auto& [labels, entry] : entries_) {
        const bool is_missing = !std::exchange(entry.is_present, false);
        if (is_missing && entry.alert.state != AlertState::resolved) {
            auto resolved = entry.alert;
            resolved.state = AlertState::resolved;
            resolved.resolved_at = now.wall;
            put(std::move(resolved), entry, now);
        }
        const bool asked_before = of_peers.asked && *of_peers.asked <= entry.changed_at;
        entry.may_fire_elsewhere = asked_before || of_peers.labels.contains(labels);
    }
    forget(now.mono);
}

void Outbox::add_firing(std::span<const Alert> alerts, Instant now) {
    for (const auto& alert : alerts) {
        if (is_sent_as_firing(alert)) put(alert, entries_[labels_of(alert)], now);
    }
}

/// Whether the alert has resolved here, but another agent may still send it as firing. The entry
/// stays: if both agents end the alert at the same time, each has still heard that the other one
/// sends it.
bool Outbox::must_wait(const Entry& entry) {
    return entry.may_fire_elsewhere && entry.alert.state == AlertState::resolved;
}

void Outbox::put(Alert alert, Entry& entry, Instant now) {
    const bool is_new = entry.version == 0;
    const bool fired = is_new || entry.alert.state == AlertState::resolved;
    if (fired && alert.state == AlertState::firing) entry.fires_here_since = now.wall;
    alert.firing_since = std::max(alert.firing_since, entry.fires_here_since);
    const bool changed = is_new || another_state(entry.alert, alert);
    entry.alert = std::move(alert);
    if (!changed) return;
    entry.version = ++last_version_;
    entry.changed_at = now.mono;
    entry.forget_at.reset();
    if (entry.alert.state == AlertState::resolved) entry.forget_at = now.mono + resolved_stays;
}

std::optional<std::vector<Alert>> Outbox::next(Instant now) {
    forget(now.mono);
    const auto first = next_due();
    if (!first || *first > now.mono) return {};

    using Item = std::map<LabelSet, Entry>::value_type;
    std::vector<Item*> chosen;
    for (auto& item : entries_) {
        if (is_in_next_batch(item.second, now.mono)) chosen.push_back(&item);
    }
    std::ranges::sort(chosen, {}, [](const Item* item) {
        const auto& [labels, entry] = *item;
        const bool has_changed = entry.version != entry.tried;
        return std::tuple<bool, Monotonic, invariants::Severity, const LabelSet&>(
            entry.refused, has_changed ? Monotonic::min() : entry.sent_at, entry.alert.severity,
            labels);
    });
    const auto refused =
        std::ranges::find_if(chosen, [](const Item* item) { return item->second.refused; });
    const auto others = static_cast<std::size_t>(refused - chosen.begin());
    chosen.resize(std::min(std::max<std::size_t>(others, 1), most_at_once_));

    std::vector<Alert> batch;
    for (auto* item : chosen) {
        auto& entry = item->second;
        entry.tried = entry.version;
        entry.sent_at = now.mono;
        on_its_way_.push_back({item->first, entry.version});
        batch.push_back(entry.alert);
    }
    return batch;
}

void Outbox::report(Delivery delivery, Instant now) {
    const bool failed = delivery == Delivery::failed;
    if (!failed) backoff_.begin_anew();
    retry_at_ = failed ? now.mono + backoff_.next_pause() : Monotonic::min();
    if (delivery == Delivery::refused) {
        note_refusal();
    } else {
        for (const auto& [labels, version] : on_its_way_) {
            const auto entry = entries_.find(labels);
            if (entry == entries_.end()) continue;
            entry->second.taken = failed ? 0 : version;
            if (!failed) entry->second.refused = false;
        }
        if (!failed) most_at_once_ = std::min(2 * most_at_once_, batch_limit);
    }
    on_its_way_.clear();
}

/// Alertmanager does not say which alert of a request is not valid. So each half is sent by itself.
void Outbox::note_refusal() {
    const bool alone = on_its_way_.size() == 1;
    for (const auto& [labels, version] : on_its_way_) {
        const auto found = entries_.find(labels);
        if (found == entries_.end()) continue;
        auto& entry = found->second;
        entry.taken = 0;
        entry.refused = alone;
        if (!alone) entry.tried = 0;
    }
    most_at_once_ = std::max<std::size_t>(on_its_way_.size() / 2, 1);
}

/// When the alert must be sent next. A change that was not sent yet is due at once, even while
/// failed requests wait for their retry.
Monotonic Outbox::due(const Entry& entry) const {
    if (must_wait(entry)) return Monotonic::max();
    if (entry.version != entry.tried) return Monotonic::min();
    const auto apart = entry.refused                  ? refused_again
                       : entry.taken == entry.version ? resend_every
                                                      : least_apart;
    return std::max(entry.sent_at + apart, retry_at_);
}

bool Outbox::is_in_next_batch(const Entry& entry, Monotonic now) const {
    if (must_wait(entry)) return false;
    if (entry.version != entry.tried) return true;
    return due(entry) <= now + goes_along && entry.sent_at + least_apart <= now;
}

std::optional<Monotonic> Outbox::next_due() const {
    if (!on_its_way_.empty()) return {};
    auto first = Monotonic::max();
    for (const auto& [labels, entry] : entries_) first = std::min(first, due(entry));
    if (first == Monotonic::max()) return {};
    return first;
}

std::size_t Outbox::waiting() const {
    return static_cast<std::size_t>(std::ranges::count_if(entries_, [](const auto& item) {
        return item.second.taken != item.second.version && !must_wait(item.second);
    }));
}

bool Outbox::waits_for_peers() const {
    return std::ranges::any_of(entries_, [](const auto& item) {
        return item.second.taken != item.second.version && must_wait(item.second);
    });
}

void Outbox::forget(Monotonic now) {
    std::erase_if(entries_, [now](const auto& item) {
        return item.second.forget_at && *item.second.forget_at <= now;
    });
}

}  // namespace druidwatch::alerting
