#include "watch/snapshot.hpp"

#include <algorithm>

namespace druidwatch::watch {

void Histogram::observe(double value) {
    counts.resize(bounds.size());
    for (std::size_t i = 0; i < bounds.size(); ++i) {
        if (value <= bounds[i]) ++counts[i];
    }
    ++total;
    sum += value;
}

history::ByPart<PartState> ClusterSnapshot::recorded_states() const {
    history::ByPart<PartState> states{};
    for (std::size_t i = 0; i < health.parts.size(); ++i)
        states[i] = in_maintenance[i] ? PartState::maintenance : health.parts[i].state;
    return states;
}

std::vector<std::reference_wrapper<const alerting::Alert>> Snapshot::alerts() const {
    std::vector<std::reference_wrapper<const alerting::Alert>> all(other_alerts.begin(),
                                                                   other_alerts.end());
    for (const auto& cluster : clusters)
        all.insert(all.end(), cluster.alerts.begin(), cluster.alerts.end());
    std::ranges::sort(all, alerting::is_worse);
    return all;
}

void SnapshotBoard::publish(SnapshotPtr snapshot, bool changed) {
    {
        const std::lock_guard lock(guard_);
        latest_.swap(snapshot);  // the old one is destroyed outside the lock
    }
    if (!changed) return;
    for (const auto& listener : listeners_) listener();
}

SnapshotPtr SnapshotBoard::latest() const {
    const std::lock_guard lock(guard_);
    return latest_;
}

void SnapshotBoard::on_change(Listener listener) { listeners_.push_back(std::move(listener)); }

}  // namespace druidwatch::watch
