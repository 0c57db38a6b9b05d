#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "recording/frame_writer.hpp"
#include "simulation/judge/report.hpp"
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

    void take(watch::SnapshotPtr snapshot, watch::InputEvents inputs);
    /// Replays what was recorded. Reports each alert that fired only here or only there.
    void check_replay(Time now, Report& report) const;
    const std::string& text() const { return text_; }

  private:
    watch::SnapshotPtr last_;
    recording::FrameWriter writer_;
    std::string text_;
    Alerts alerts_;
};

}  // namespace druidwatch::simulation
