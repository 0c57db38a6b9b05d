#include "incidents/tracker.hpp"

namespace druidwatch::incidents {

std::optional<history::Event> Tracker::observe(history::PartsChange parts, bool may_return,
                                               Instant now) {
    using std::chrono::microseconds;  // as the history keeps them
    const WallTime at = floor<microseconds>(now.wall);
    parts.clock_jump = floor<microseconds>(std::exchange(clock_jump_, {}));
    limit_late_finding(parts, now.mono);
    if (!is_open() && has_fault(parts)) builder_.emplace(cluster_, at - parts.found_late, at);
    if (is_open()) {
        builder_->take(at, parts);
        if (is_over(may_return, now.mono)) {
            builder_->close();
            revisable_since_.reset();
        }
    }
    if (is_open()) parts.incident = incident()->began;

    // A description is no change: it often has a duration, which grows each second.
    const auto essence = [](const history::PartsChange& one) {
        return std::tie(one.states, one.faults, one.incident);
    };
    if (essence(parts) == essence(stored_) &&
        now.mono - stored_at_ < history::PartsChange::repeated_after)
        return {};
    stored_ = std::move(parts);
    stored_at_ = now.mono;
    return history::Event{.at = at, .cluster = cluster_, .what = stored_};
}

/// A late finding changes no time that was unrecorded, in maintenance or in an earlier incident.
void Tracker::limit_late_finding(history::PartsChange& parts, Monotonic now) {
    using std::chrono::microseconds;
    const auto since = revisable_since_.value_or(now);
    parts.found_late = std::min<microseconds>(
        {parts.found_late, floor<microseconds>(now - since), history::PartsChange::latest_finding});
    const auto state = parts.states[history::ingestion_part];
    revisable_since_ = state == PartState::proved || state == PartState::unknown
                           ? std::optional(since)
                           : std::nullopt;
}

bool Tracker::is_over(bool may_return, Monotonic now) {
    const bool goes_on = builder_->has_fault() || incident()->has(PartState::maintenance);
    // No proof can come for a part that is not watched any more.
    const bool awaits_proof = !incident()->is_end_proved &&
                              (incident()->has(PartState::unknown) || incident()->impacts.empty());
    if (goes_on || !gives_up_at_) gives_up_at_ = now + proof_awaited;
    if (goes_on || awaits_proof || !calm_at_) calm_at_ = now + calm;
    return !may_return && now >= std::min(*calm_at_, *gives_up_at_);
}

history::Event Tracker::interrupt(WallTime at, Duration clock_jump) {
    stored_ = {.incident = stored_.incident};
    if (is_open()) builder_->take(at, stored_);
    clock_jump_ += clock_jump;
    calm_at_ = gives_up_at_ = revisable_since_ = {};
    return {.at = at, .cluster = cluster_, .what = stored_};
}

}  // namespace druidwatch::incidents
