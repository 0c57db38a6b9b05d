#include "cluster/failure_log.hpp"

#include <algorithm>

namespace druidwatch::cluster {

void FailureLog::note(Reason reason, Instant at) {
    std::erase_if(periods_, [&](const auto& period) { return period.last.mono < at.mono - span; });
    const auto current = std::ranges::find_if(periods_, [&](const auto& period) {
        return period.reason == reason && at.mono - period.first.mono < period_length;
    });
    if (current != periods_.end()) {
        current->last = at;
        ++current->times;
        return;
    }
    if (periods_.size() == capacity) periods_.erase(periods_.begin());
    periods_.push_back({.reason = reason, .first = at, .last = at});
}

std::vector<FailurePeriod> FailureLog::last_hour(Monotonic now) const {
    std::vector<FailurePeriod> by_reason;
    for (const auto& period : periods_) {
        if (period.last.mono < now - span) continue;
        const auto same = std::ranges::find(by_reason, period.reason, &FailurePeriod::reason);
        if (same == by_reason.end()) {
            by_reason.push_back(period);
        } else {
            same->last = period.last;
            same->times += period.times;
        }
    }
    std::ranges::sort(by_reason, std::ranges::greater{},
                      [](const auto& period) { return period.last.mono; });
    return by_reason;
}

}  // namespace druidwatch::cluster
