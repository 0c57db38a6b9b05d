#include <algorithm>

#include "alerting/lifecycle.hpp"
#include "alerting/owners.hpp"
#include "cluster/all_checks.hpp"

// What a lifecycle gives to the agent's next start, and takes back.

namespace druidwatch::alerting {
namespace {

/// Converts a time from one clock to the other. From `now` on both clocks run at the same speed.
WallTime wall_of(Monotonic at, Instant now) {
    return now.wall + std::chrono::duration_cast<WallTime::duration>(at - now.mono);
}

Monotonic mono_of(WallTime at, Instant now) {
    return now.mono + std::chrono::duration_cast<Monotonic::duration>(at - now.wall);
}

}  // namespace

std::vector<RememberedAlert> Lifecycle::remember(Instant now) const {
    std::vector<RememberedAlert> all;
    for (const auto& [key, entry] : entries_) {
        const auto counted = std::min<Monotonic::duration>(entry.violated.counted(), entry.hold);
        RememberedAlert remembered{
            .alert = entry.alert,
            .violated_for = std::chrono::duration_cast<milliseconds>(counted),
            .needs_proof = entry.needs_proof};
        // The wait after a restart is no reason to send the alert after the next one.
        if (const auto until = std::max(entry.keep_until, entry.evidence_until);
            until && *until > now.mono + flapping_.calm_after_outage() &&
            entry.alert.basis != Basis::remembered) {
            remembered.keep_until = wall_of(*until, now);
        }
        for (const auto& fault : flapping_.recent_faults(key, now.mono)) {
            remembered.fired_at.push_back(fault.wall);
        }
        all.push_back(std::move(remembered));
    }
    return all;
}

void Lifecycle::restore(std::span<const RememberedAlert> remembered, Instant now) {
    settled_at_ = now.mono + settling;
    for (const auto& [alert, violated_for, keep_until, fired_at, needs_proof] : remembered) {
        // If the wall clock was wrong before the restart, an alert must not stay for years.
        const auto capped_mono_of = [&](WallTime at) {
            return std::min(mono_of(at, now), now.mono + resolved_stays);
        };
        Entry entry{
            .alert = alert,
            .hold = violated_for,  // until the next verdict tells it
            .violated = Hold(violated_for),
            .last_step = now.mono,
            .proved_at = now.mono,
            .cause_fired_at = alert.probable_cause.empty() ? std::nullopt : std::optional(now.mono),
            .keep_until = now.mono + settling,
            .needs_proof = needs_proof,
            .planned = PlannedWork(now.mono)};
        // An alert that is kept for a while needs no new proof until then.
        if (!keep_until || *keep_until <= now.wall) {
            entry.alert.basis = Basis::remembered;
        } else if (alert.basis != Basis::kept) {
            entry.alert.basis = Basis::none;
        }
        if (keep_until) entry.keep_until = std::max(*entry.keep_until, capped_mono_of(*keep_until));
        if (alert.state == AlertState::resolved) {
            entry.forget_at = capped_mono_of(alert.resolved_at + resolved_stays);
        } else {
            // These need no discovery. The ensemble has a verdict only while something is wrong,
            // and a named query only while the file has it.
            const bool is_known =
                alert.key.node == cluster::whole_ensemble || is_of_named_query(alert.key.name);
            entry.unseen_until = now.mono + (is_known ? settling : unseen_stays);
        }
        std::vector<Instant> faults;
        for (const auto& at : fired_at) faults.push_back({mono_of(at, now), at});
        flapping_.restore(alert.key, std::move(faults));
        entries_.insert_or_assign(alert.key, std::move(entry));
    }
}

}  // namespace druidwatch::alerting
