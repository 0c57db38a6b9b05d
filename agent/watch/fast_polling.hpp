#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "alerting/alert.hpp"

namespace druidwatch::watch {

/// Decides which tiers are asked in their short interval. A tier is asked more often for ten
/// seconds after a change, and in the first minute of a pending alert. After that, it is asked in
/// its usual interval again: a node that is down for days must not be asked four times a second.
class FastPolling {
  public:
    static constexpr milliseconds after_change = 10s;

    /// A pending alert counts only for this time, even if its hold is longer. The hold of
    /// SinglePoint, for example, is an hour.
    static constexpr milliseconds while_pending = 1min;

    /// The answers of a node that fails some requests change all the time. So its changes cause
    /// only this much fast polling, which is enough to measure the share of its failures.
    static constexpr milliseconds longest_for_one_cause = 75s;
    /// After so long without a change, the node's changes count again. A failed query through a
    /// Router is repeated, so a Router may show no change for minutes while its Brokers are sick.
    static constexpr milliseconds calm_after = 5min;
    /// An alert that is pending again and again counts only after this time. Mostly, the next
    /// answers end it before.
    static constexpr milliseconds refuted_within = 2500ms;

    /// `cause`: the node whose answer has changed.
    void note_change(Tier tier, Monotonic now, const std::string& cause = {});

    /// More requests must show whether this outage is real. That counts as a change in its tier,
    /// and in the tiers of its witnesses.
    void note_doubt(invariants::InvariantId outage, Monotonic now);
    /// `alerts`: all alerts whose hold runs now.
    void note_pending(const std::vector<alerting::AlertKey>& alerts, Monotonic now);

    bool is_fast(Tier tier, Monotonic now) const;

    /// When the next suspicion begins or ends, if nothing else happens.
    std::optional<Monotonic> next_end(Monotonic now) const;

  private:
    struct Series {
        Monotonic last_change;
        Monotonic::duration fast_for{};
    };

    /// Returns whether this cause may still lead to fast polling.
    bool add_to_series(Tier tier, Monotonic now, const std::string& cause);

    std::map<std::pair<Tier, std::string>, Series> series_;  ///< by cause
    std::map<Tier, Monotonic> last_change_;
    std::map<alerting::AlertKey, Monotonic> pending_since_;
};

}  // namespace druidwatch::watch
