#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <vector>

#include <boost/container/flat_map.hpp>

#include "alerting/alert.hpp"
#include "alerting/flapping.hpp"
#include "alerting/peer_verdicts.hpp"
#include "alerting/planned_work.hpp"
#include "alerting/remembered.hpp"
#include "base/hold.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {

/// One verdict with everything that decides about its alert. Overrides are applied and the cause is
/// known.
struct AlertInput {
    AlertKey key;
    invariants::Severity severity = invariants::Severity::warning;
    milliseconds hold{0};
    milliseconds keep_firing{0};  ///< how long the alert fires on after the violation has ended
    milliseconds looks_back{0};   ///< how far the verdict looks back into what the agent remembers
    invariants::State state = invariants::State::unknown;
    std::string_view summary;  ///< as the catalog has it
    std::string text;
    std::string cause;  ///< the first violated cause: "zookeeper QuorumLost"; empty if none is
    /// All causes in the row of the catalog, violated or not.
    std::span<const invariants::InvariantId> possible_causes;
    std::vector<invariants::InvariantId> absent_causes{};  ///< those of them that hold now
    cluster::EvidenceList evidence;
    std::optional<Instant> since;           ///< since when it is violated, if the evidence tells it
    std::optional<Monotonic> last_proof{};  ///< see `Verdict::last_proof`
    PeerVerdict peers{};                    ///< what other agents prove about it
    bool is_explained = false;              ///< see `Verdict::explained_by`
    bool is_accepted = false;               ///< see `Verdict::is_accepted`
    invariants::DisputedHold if_disputed{};
    bool is_outage = false;                    ///< of a service
    std::optional<analysis::Series> series{};  ///< see `Verdict::series`
    std::vector<std::string> nodes{};          ///< see `Alert::nodes`
    std::vector<std::string> data_sources{};
    bool is_event = false;  ///< see `Invariant::is_event`
    Absence absence{};
    std::string_view runbook_case{};  ///< see `Verdict::runbook_case`
    std::string all_clear{};          ///< see `Alert::all_clear`
};

/// Turns verdicts into alerts: pending, firing, resolved.
///
/// An alert fires when its invariant was violated for the whole hold. Time without evidence does
/// not count toward the hold, and only the verdict *holds* sets it back to zero. A firing alert
/// ends when a verdict *holds* proves the end and no other agent proves the opposite.
class Lifecycle {
  public:
    /// How long a resolved alert stays in view and is sent again.
    static constexpr milliseconds resolved_stays = 15min;
    /// For this time after a restart, *holds* resolves no alert from before the restart, because
    /// some verdicts need several rounds of answers. An alert about the past is kept for as long as
    /// its row looks back, because the agent has forgotten what happened before the restart.
    static constexpr milliseconds settling = 1min;
    /// After a restart, the target of an earlier alert may not be discovered yet. Its alert stays
    /// for this time. It is as long as `cluster::forgotten_after`.
    static constexpr milliseconds unseen_stays = 10min;
    /// If we can't evaluate an alert any more, a peer's *holds* ends it, but only when this time
    /// has passed since our own last proof. Before that, the peer may not have seen the fault yet.
    static constexpr milliseconds peer_may_be_late = 15s;
    /// A consequence needs some time to end after its cause. After that, it is a fault of its own.
    static constexpr milliseconds outlasts_cause = 1min;

    explicit Lifecycle(config::FlapDamping damping = {}) : flapping_(damping) {}

    /// Uses other limits for flapping alerts from the next step on. What is known of alerts stays.
    void set_flap_damping(config::FlapDamping damping) { flapping_.set_damping(damping); }

    /// Takes the verdicts of all invariants and updates the alerts. Verdicts with `State::holds`
    /// may be left out for rows that are not in `open_rows`. If the key of an alert is missing, its
    /// target does not exist any more, so the alert resolves. True when an alert fired or resolved.
    /// `is_removed` says whether the node of such an alert has left the view.
    bool step(std::span<const AlertInput> inputs, Instant now,
              const std::function<bool(const std::string& node)>& is_removed = {});

    /// Says that the agent could not listen for `time` since the last step, because it got no CPU
    /// time. That time does not count toward any hold.
    void leave_out(Monotonic::duration time);

    /// All alerts, worst first. A pending alert whose evidence is missing now is left out:
    /// nothing proves it now.
    std::vector<Alert> alerts() const;

    /// The alerts whose hold runs now.
    std::vector<AlertKey> pending() const;

    /// The row of the catalog for each alert that has not resolved. The result points into
    /// the alerts: use it before the next `step`.
    std::vector<invariants::InvariantId> open_rows() const;

    /// Everything that `restore` needs after a restart.
    std::vector<RememberedAlert> remember(Instant now) const;

    /// Takes over the alerts from before a restart. Call it before the first step. The time between
    /// counts as time without evidence.
    void restore(std::span<const RememberedAlert> remembered, Instant now);

    /// When the next hold or kept alert is over, if nothing else happens before.
    std::optional<Monotonic> next_deadline() const;

  private:
    struct Entry {
        /// Whether its hold runs. It pauses while the evidence is missing.
        bool is_pending() const {
            return alert.state == AlertState::pending && alert.is_violated();
        }

        Alert alert;
        milliseconds hold{0};
        Hold violated{};
        Monotonic last_step;
        bool evaluated = false;       ///< in the current step
        bool stays_disputed = false;  ///< see `DisputedHold::stays`
        bool was_kept = false;        ///< since the verdict was last `violated`
        Monotonic proved_at;          ///< when the verdict was last `violated`
        std::string still_proved_by;  ///< the peer that proves what has ended for this agent
        /// When the probable cause last fired with its fault, while this was violated.
        std::optional<Monotonic> cause_fired_at{};
        /// Causes that were absent while this fault lasted. If they come, they have not caused it.
        std::set<invariants::InvariantId> ruled_out{};
        /// Until when a firing alert is kept after its violation.
        std::optional<Monotonic> keep_until;
        /// Until when the verdict may report what happened at `since` (`looks_back`). After a
        /// restart, the alert is kept until then.
        std::optional<Monotonic> evidence_until;
        /// After a restart, until the alert is evaluated for the first time.
        std::optional<Monotonic> unseen_until;
        std::optional<Monotonic> forget_at;
        bool needs_proof = false;  ///< see RememberedAlert
        PlannedWork planned{};
    };

    bool apply(const AlertInput& input, Instant now);
    Entry begin(const AlertInput& input, Instant now) const;
    static Basis next_basis(const Entry& entry, invariants::State verdict, Monotonic now);
    bool record_violation(Entry& entry, const AlertInput& input, Instant now);
    static void follow_planned_work(Entry& entry, const AlertInput& input, Instant now);
    void note_end_of_fault(Entry& entry, const AlertInput& input, Instant now) const;
    void update_cause(Entry& entry, const AlertInput& input, Monotonic now) const;
    void forget_ended_cause(Entry& entry, Monotonic now) const;
    bool resolve_if_proved(Entry& entry, const AlertInput& input, Instant now);
    /// An alert of that row that fires with its fault; nullptr if there is none.
    const Alert* firing_cause(std::string_view cluster, std::string_view cause) const;
    const Alert* cause_in_the_past(const AlertInput& input) const;
    bool resolve_if_due(Entry& entry, Instant now);
    static bool resolve(Entry& entry, Instant now);

    std::map<AlertKey, Entry> entries_;
    /// When each verdict was last unknown. Most verdicts are unknown after a start, so the key is a
    /// hash, to save memory. If two keys had the same hash, an alert would at worst wait its whole
    /// hold.
    boost::container::flat_map<std::size_t, Monotonic> last_unknown_;
    Flapping flapping_;
    Monotonic settled_at_{};  ///< `settling` after a restart
};

}  // namespace druidwatch::alerting
