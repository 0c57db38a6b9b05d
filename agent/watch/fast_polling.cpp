#include "watch/fast_polling.hpp"

#include <algorithm>
#include <utility>

namespace druidwatch::watch {

namespace {

bool is_witness(Tier tier, invariants::InvariantId alert) {
    const auto* row = invariants::find(alert);
    return row && std::ranges::count(row->witnesses, tier) > 0;
}

/// Only sample queries decide this warning, and the probes repeat a failed one by themselves. For
/// the page DataQueriesFail, the other checks may still show that the fault is the agent's own.
bool is_decided_by_samples(const alerting::AlertKey& alert) {
    return alert.tier == Tier::broker && alert.name == "DataServersUnreachable";
}

}  // namespace

bool FastPolling::add_to_series(Tier tier, Monotonic now, const std::string& cause) {
    auto& series = series_.try_emplace({tier, cause}, Series{now - after_change}).first->second;
    const auto since_last = now - std::exchange(series.last_change, now);
    series.fast_for += std::min<Monotonic::duration>(since_last, after_change);
    return series.fast_for <= longest_for_one_cause;
}

void FastPolling::note_change(Tier tier, Monotonic now, const std::string& cause) {
    if (add_to_series(tier, now, cause)) last_change_[tier] = now;
}

void FastPolling::note_doubt(invariants::InvariantId outage, Monotonic now) {
    for (const auto tier : {outage.tier, Tier::router, Tier::balancer}) {
        if (tier == outage.tier || is_witness(tier, outage))
            note_change(tier, now, to_string(outage));
    }
}

void FastPolling::note_pending(const std::vector<alerting::AlertKey>& alerts, Monotonic now) {
    std::erase_if(series_,
                  [&](const auto& one) { return now - one.second.last_change > calm_after; });
    const auto before = std::exchange(pending_since_, {});
    for (const auto& alert : alerts) {
        // Alerts of the tier "agent" say that the agent may not see something. Asking more often
        // does not help, because a person must correct it.
        if (alert.tier == Tier::agent || is_decided_by_samples(alert)) continue;
        if (const auto known = before.find(alert); known != before.end()) {
            pending_since_.insert(*known);
        } else {
            const bool is_rare = add_to_series(alert.tier, now, alert.name + alert.node);
            pending_since_.emplace(alert, is_rare ? now : now + refuted_within);
        }
    }
}

bool FastPolling::is_fast(Tier tier, Monotonic now) const {
    // One probe asks a master about both roles.
    if (tier == Tier::master && (is_fast(Tier::coordinator, now) || is_fast(Tier::overlord, now)))
        return true;
    const auto change = last_change_.find(tier);
    if (change != last_change_.end() && now - change->second < after_change) return true;
    return std::ranges::any_of(pending_since_, [&](const auto& alert) {
        return (alert.first.tier == tier ||
                is_witness(tier, {alert.first.tier, alert.first.name})) &&
               now >= alert.second && now - alert.second < while_pending;
    });
}

std::optional<Monotonic> FastPolling::next_end(Monotonic now) const {
    std::optional<Monotonic> first;
    const auto consider = [&](Monotonic end) {
        if (end > now && (!first || end < *first)) first = end;
    };
    for (const auto& [tier, at] : last_change_) consider(at + after_change);
    for (const auto& [alert, since] : pending_since_)
        consider(since > now ? since : since + while_pending);
    return first;
}

}  // namespace druidwatch::watch
