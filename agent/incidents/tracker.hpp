#pragma once

#include "incidents/incident.hpp"
#include "incidents/late_findings.hpp"

namespace druidwatch::incidents {

/// Follows the parts of one cluster while the agent runs. It decides when an incident begins and
/// ends, and which changes the history gets.
class Tracker {
  public:
    /// An incident stays open for this time after its proof. One fault often uncovers the next
    /// one: after ZooKeeper is back, two masters may lead.
    static constexpr milliseconds calm = 30s;
    /// If no fault is left but a part stays unknown, the incident ends after this time.
    static constexpr milliseconds proof_awaited = 15min;

    /// `resumed` is the last incident from before a restart.
    explicit Tracker(std::string cluster, std::optional<IncidentBuilder> resumed = {})
        : cluster_(std::move(cluster)), builder_(std::move(resumed)) {}

    /// Takes the current states and faults. `may_return`: a fault comes and goes, and is absent
    /// now.
    std::optional<history::Event> observe(history::PartsChange parts,
                                          const history::ByPart<std::optional<FaultTimes>>& times,
                                          bool may_return, Instant now);

    /// Says that nothing is known from `at` until the next `observe`.
    history::Event interrupt(WallTime at, Duration clock_jump = {});

    /// The open incident, or else the last one; nullptr if there was none.
    const Incident* incident() const { return builder_ ? &builder_->incident() : nullptr; }

  private:
    bool is_open() const { return builder_ && !incident()->ended; }
    bool is_over(bool may_return, Monotonic now);

    std::string cluster_;
    std::optional<IncidentBuilder> builder_;
    history::PartsChange stored_;
    Monotonic stored_at_{};
    Duration clock_jump_{};
    /// They begin anew after each incident, so that no finding changes an earlier incident.
    history::ByPart<LateFindings> late_findings_{};
    std::optional<Monotonic> calm_at_{};
    std::optional<Monotonic> gives_up_at_{};
};

}  // namespace druidwatch::incidents
