#pragma once

#include <map>
#include <set>
#include <span>

#include "alerting/alert.hpp"

namespace druidwatch::alerting {

/// Selects the alerts of one cluster that a webhook should get. It batches and inhibits like the
/// shipped alertmanager.yml, so that one incident is one message also without an Alertmanager.
class AlertSelector {
  public:
    /// Alerts that fire within this time are selected together.
    static constexpr milliseconds group_wait = 5s;
    /// How long an alert waits for a cause that is pending.
    static constexpr milliseconds cause_awaited = 30s;
    /// How long a consequence may outlast its cause. After that, it is a fault of its own.
    static constexpr milliseconds recovery = 30s;

    /// Call it every second with all alerts of the cluster. `is_cause_untold`: a cause was over
    /// before its message, so the receiver gets none. Then no critical alert is inhibited.
    std::set<AlertKey> select(std::span<const Alert> alerts, invariants::Severity least,
                              Monotonic now, bool is_cause_untold);

  private:
    struct Wait {
        Monotonic fired;
        Monotonic inhibited_until{};
        bool is_over = false;
    };

    std::map<AlertKey, Wait> waits_;
};

}  // namespace druidwatch::alerting
