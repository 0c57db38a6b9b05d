#pragma once

#include "cluster/ingestion/ingestion_state.hpp"

namespace druidwatch::cluster {

/// Decides which supervisors are asked for their `stats`.
///
/// The Overlord asks each task for that answer. If a task is frozen, it tries again for minutes
/// (SeekableStreamSupervisor.java). So only supervisors whose tasks have read new rows are asked,
/// and only a few in a round.
class StatsSchedule {
  public:
    /// Between two requests for one supervisor. A round may begin a bit early.
    static constexpr milliseconds least_pause = 55s;

    /// The most urgent one comes first.
    std::vector<std::string> next_round(const IngestionState& state, Monotonic now);
    /// Call it also if the request has failed.
    void note_asked(const std::string& id, Monotonic now) { asked_at_[id] = now; }

  private:
    std::map<std::string, Monotonic> asked_at_;
};

}  // namespace druidwatch::cluster
