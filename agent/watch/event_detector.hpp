#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "history/change_quota.hpp"
#include "history/event.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::watch {

/// Compares each snapshot with the one before, and returns the new events for the history. It does
/// no I/O. It is in agent/watch because it reads snapshots and alerts, which agent/history does not
/// know.
class EventDetector {
  public:
    /// `reported` are the alerts that fired or resolved before a restart: the history has them
    /// already.
    explicit EventDetector(const std::vector<alerting::Alert>& reported = {}) {
        take_as_reported(reported);
    }
    void take_as_reported(const std::vector<alerting::Alert>& reported);

    /// The events since the last snapshot. An overlap of two leaders is returned when it has ended.
    std::vector<history::Event> new_events(const Snapshot& snapshot);

  private:
    using Events = std::vector<history::Event>;

    struct RoleSeen {
        Monotonic failovers_until{};
        Monotonic claims_until{};
        std::optional<history::Overlap> overlap{};  ///< an overlap that lasts, as far as we know
        Monotonic overlap_until{};  ///< claims up to here belong to an overlap that was reported
    };
    struct EnsembleLeader {
        std::string node;
        Instant proved;
    };
    struct ClusterSeen {
        std::array<RoleSeen, 2> roles{};
        Monotonic database_failovers_until{};
        std::optional<EnsembleLeader> leader{};
        Instant watch_began{};
        std::size_t changes = 0;  ///< `ChangeLog::total` of that watch
        history::ChangeQuota quota{};
    };

    static void note_failovers(const cluster::ClusterView& view, ClusterSeen& seen, Events& events);
    static void note_ensemble(const cluster::ClusterView& view, Monotonic now, ClusterSeen& seen,
                              Events& events);
    static void note_changes(const cluster::ClusterView& view, WallTime now, ClusterSeen& seen,
                             Events& events);
    static void note_overlaps(const ClusterSnapshot& known, Monotonic now, cluster::Role role,
                              RoleSeen& seen, Events& events);
    void note_alerts(const std::vector<alerting::Alert>& alerts, Events& events);
    void note_windows(const Snapshot& snapshot, Events& events);
    void forget_missing(const ClusterSnapshot& cluster);

    std::map<std::string, ClusterSeen> clusters_;
    std::vector<config::Maintenance> open_windows_;
    ClusterSnapshots clusters_before_;  ///< of the last snapshot
    /// By cluster: the alerts whose beginning was reported, and not yet their end.
    std::map<std::string, std::set<alerting::AlertKey>> firing_;
};

}  // namespace druidwatch::watch
