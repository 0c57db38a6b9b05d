#pragma once

#include <map>
#include <optional>
#include <span>

#include "alerting/alert.hpp"

namespace druidwatch::alerting {

/// What one message tells about one cluster.
struct Notification {
    std::string cluster;
    std::vector<Alert> news{};          ///< alerts that have begun or ended, worst first
    std::vector<Alert> still_firing{};  ///< those of earlier messages
};

/// Decides what one webhook is told: each cause once, and then its end. It has the same inhibitions
/// as the shipped alertmanager.yml. It does no I/O.
class WebhookOutbox {
  public:
    /// Alerts that fire within this time share a message, and a cause can still come.
    static constexpr milliseconds group_wait = 5s;
    /// How long an alert waits for a cause whose hold runs.
    static constexpr milliseconds cause_awaited = 30s;
    /// How long a consequence may outlast its cause. Then it is a fault of its own.
    static constexpr milliseconds recovery = 30s;

    /// Takes the current alerts of one cluster. Call it every second.
    void update(const std::string& cluster, std::span<const Alert> alerts,
                invariants::Severity least, Monotonic now);

    /// The most urgent message. One that fails again and again lets the others go first.
    std::optional<Notification> next() const;
    void report(const Notification& sent, bool accepted);
    std::size_t waiting() const { return due_.size(); }

    /// The alerts whose beginning was told, and not yet their end. `restore` takes them after a
    /// restart.
    std::vector<Alert> told(const std::string& cluster) const;
    void restore(const Alert& alert) {
        clusters_[alert.key.cluster].told.emplace(alert.key, alert);
    }

  private:
    struct Wait {
        Monotonic fired;
        Monotonic inhibited_until{};
    };
    struct Cluster {
        std::map<AlertKey, Alert> told;
        std::map<AlertKey, Wait> untold;
        int failures = 0;
    };

    static std::vector<Alert> beginnings(Cluster& state, std::span<const Alert> alerts,
                                         invariants::Severity least, Monotonic now);

    std::map<std::string, Cluster> clusters_;
    std::map<std::string, Notification> due_;
};

}  // namespace druidwatch::alerting
