#include "incidents/late_findings.hpp"

#include <algorithm>

namespace druidwatch::incidents {

using history::PartState;

std::chrono::microseconds LateFindings::take(PartState state, std::optional<FaultTimes> times,
                                             Monotonic now) {
    // After the alert about a series, the alerts about its single failures need one more answer.
    constexpr milliseconds proof_follows_within = 15s;
    // The estimate of a beginning varies a little.
    constexpr milliseconds least_correction = 2s;
    if (!revisable_since_) revisable_since_ = now;
    const auto earliest = std::max(*revisable_since_, now - history::PartsChange::latest_finding);
    if (calm_seen_at_ < now - proof_follows_within) calm_seen_at_.reset();

    auto since = now;
    if (state == PartState::broken && times) {
        const auto began = std::clamp(times->began, earliest, now);
        if (!broken_since_ || began < *broken_since_ - least_correction)
            broken_since_ = since = began;
        failed_at_ = std::max(failed_at_, times->last_failure);
        calm_seen_at_ = failed_at_ < now ? std::optional(now) : std::nullopt;
    } else if (state != PartState::broken) {
        broken_since_.reset();
        // A witness such as a Router can break a part that is not watched, but never proves it.
        const bool has_ended = state == PartState::proved || state == PartState::not_watched;
        if (has_ended && std::exchange(calm_seen_at_, {})) since = std::max(failed_at_, earliest);
        if (state != PartState::proved && state != PartState::unknown) *this = {};
    }
    return floor<std::chrono::microseconds>(now - since);
}

}  // namespace druidwatch::incidents
