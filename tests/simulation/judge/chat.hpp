#pragma once

#include "simulation/judge/report.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::simulation {

/// The chat that gets the first agent's messages. It complains if a critical fault is not told, and
/// if an all-clear comes while a part is broken.
class Chat {
  public:
    explicit Chat(Report& report) : report_(report) {}

    void take(std::string_view body, Time now);
    /// `seen` is nullptr while the agent does not run.
    void step(const watch::ClusterSnapshot* seen, Time now);

    /// The first word of each message: "FIRING, RESOLVED".
    std::string summary() const;

  private:
    Report& report_;
    std::vector<std::string> first_words_;
    bool has_open_incident_ = false;
    /// The next step judges it, because the part may have been repaired since the last step.
    std::optional<Time> all_clear_at_;
    Time whole_at_{0};  ///< when no part was broken last
    Time told_at_{0};   ///< when no critical fault was untold last
};

}  // namespace druidwatch::simulation
