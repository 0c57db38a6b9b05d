#pragma once

#include <map>
#include <vector>

#include "alerting/alert.hpp"
#include "config/config.hpp"

namespace druidwatch::alerting {

/// Remembers how often each fault came lately. A fault that comes and goes is one problem, not
/// many. So its alert is kept firing until nothing was wrong for a while (`alerting.flap_damping`).
/// By default, after 4 faults within 15 min, it ends only after 5 min without a fault. To get every
/// single alert, set `calm: 0s`.
class Flapping {
  public:
    explicit Flapping(config::FlapDamping damping) : damping_(damping) {}

    /// Uses other limits from now on. What has happened until now still counts.
    void set_damping(config::FlapDamping damping) { damping_ = damping; }

    /// Call it when the alert fires, and when its fault comes back while the alert is kept.
    void note_fault(const AlertKey& key, Instant now);
    void restore(const AlertKey& key, std::vector<Instant> faults);

    /// The times of the recent faults, oldest first.
    std::vector<Instant> recent_faults(const AlertKey& key, Monotonic now) const;

    /// How long nothing must be wrong before this alert may resolve; zero if it does not flap.
    milliseconds calm(const AlertKey& key, Monotonic now) const;

    /// How long the alert of an outage stays, even after its first fault.
    milliseconds calm_after_outage() const {
        return std::min(invariants::after_outage, damping_.calm);
    }

    /// The sentence for the description: "This happened 4 times within 15 min, so the alert stays
    /// until all was well for 5 min." Empty if the alert does not flap.
    std::string reported(const AlertKey& key, Monotonic now) const;

    void forget_old(Monotonic now);

  private:
    bool is_recent(Instant fault, Monotonic now) const {
        return now - fault.mono < damping_.within;
    }

    config::FlapDamping damping_;
    std::map<AlertKey, std::vector<Instant>> faults_;
};

}  // namespace druidwatch::alerting
