#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "recording/frame_writer.hpp"
#include "watch/cluster_state.hpp"

namespace druidwatch::simulation {

/// Records a story as the agent does, and replays it. The replay must raise the same alerts.
class Recorded {
  public:
    /// When an alert fired without a break.
    struct Period {
        WallTime from;
        WallTime to;
    };
    struct Firing {
        std::optional<WallTime> since;  ///< nullopt: it does not fire now
        std::optional<Period> longest;  ///< nullopt: it never fired
    };
    /// What happened to one alert.
    struct Course {
        Firing firing;
        std::vector<WallTime> pending_ends;  ///< each time that its hold stopped running
        bool is_pending = false;
    };
    /// By the name of the alert.
    using Alerts = std::map<std::string, Course>;

    Recorded(const config::Cluster& cluster, const config::Global& global, Instant begin);

    watch::InputEvents inputs;  ///< the agent appends to them

    /// Call it at least each second.
    void look(const watch::ClusterState& known, Instant now);

    /// Replays what was recorded. Returns each alert that fired only here or only there.
    std::vector<std::string> differences();

  private:
    watch::Snapshot snapshot_;
    recording::FrameWriter writer_;
    std::string text_;
    seconds looks_{0};
    Alerts alerts_;
};

}  // namespace druidwatch::simulation
