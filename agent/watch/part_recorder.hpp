#pragma once

#include "incidents/report.hpp"
#include "incidents/tracker.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::watch {

/// Gives the parts of each snapshot to the `Tracker` of their cluster, and returns the changes for
/// the history. It does no I/O.
class PartRecorder {
  public:
    /// Snapshots are one or two seconds apart. A longer time between two of them is unrecorded.
    static constexpr milliseconds longest_gap = 10s;

    /// Takes over the last incidents from before a restart.
    void resume(const incidents::Report& report);

    std::vector<history::Event> new_events(const Snapshot& snapshot);

    /// The open incident of the cluster, or else its last one; nullptr if there was none.
    const incidents::Incident* incident_of(const std::string& cluster) const;

  private:
    bool note_gap(const Snapshot& snapshot, std::vector<history::Event>& events);
    void forget_removed(const Snapshot& snapshot, std::vector<history::Event>& events);

    std::map<std::string, incidents::Tracker> trackers_;
    ClusterSnapshots clusters_before_;
    std::optional<Instant> taken_before_;
    Instant started_;
};

}  // namespace druidwatch::watch
