#include "incidents/tracker.hpp"

namespace druidwatch::incidents {

std::optional<history::Event> Tracker::observe(
    history::PartsChange parts, const history::ByPart<std::optional<FaultTimes>>& times,
    bool may_return, Instant now) {
    using std::chrono::microseconds;  // as the history keeps them
    const WallTime at = floor<microseconds>(now.wall);
    parts.clock_jump = floor<microseconds>(std::exchange(clock_jump_, {}));
    auto began = at;
    for (std::size_t part = 0; part < times.size(); ++part) {
        const auto state = parts.states[part];
        parts.found_late[part] = late_findings_[part].take(state, times[part], now.mono);
        if (state == PartState::broken)
            began = std::min<WallTime>(began, at - parts.found_late[part]);
    }
    if (!is_open() && has_fault(parts)) builder_.emplace(cluster_, began, at);
    if (is_open()) {
        // The beginning is the incident's id, so it stays once an alert may have told it.
        if (began < at && incident()->severity == invariants::Severity::info)
            builder_->date_back(began);
        builder_->take(at, parts);
        if (const auto* split = builder_->split();
            split && incident()->severity != invariants::Severity::info)
            builder_ = IncidentBuilder(split->rest);
        if (is_over(may_return, now.mono)) {
            builder_->close();
            late_findings_ = {};
        }
    }
    if (is_open()) parts.incident = incident()->began;

    // A description is no change: it often has a duration, which grows each second.
    const auto essence = [](const history::PartsChange& one) {
        return std::tie(one.states, one.faults, one.incident, one.leaders_read_store);
    };
    if (essence(parts) == essence(stored_) &&
        parts.found_late == history::PartsChange().found_late &&
        now.mono - stored_at_ < history::PartsChange::repeated_after)
        return {};
    stored_ = std::move(parts);
    stored_at_ = now.mono;
    return history::Event{.at = at, .cluster = cluster_, .what = stored_};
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
    calm_at_ = gives_up_at_ = {};
    late_findings_ = {};
    return {.at = at, .cluster = cluster_, .what = stored_};
}

}  // namespace druidwatch::incidents
