#pragma once

#include "simulation/model/election.hpp"

namespace druidwatch::simulation {

/// A topic with one partition, its supervisor, and the task that reads it.
class Supervisor {
  public:
    /// What the leading Overlord has last read.
    struct Offsets {
        Time read_at;
        std::int64_t end;
        std::int64_t position;
    };

    /// `leader`: the Overlord that does its work; else nullptr.
    void step(Time now, const Election::Master* leader, bool has_workers, bool has_database);

    /// Whether this Overlord has started the supervisor.
    bool runs_on(const Server& overlord) const {
        return !is_terminated && !overlord.has(Defect::lacks_extension);
    }
    /// Whether rows don't come for a reason that has no alert of its own, or that has a warning.
    bool has_fault() const {
        return !is_suspended && !is_terminated &&
               (is_kafka_frozen || (has_waiting_rows() && is_task_held_));
    }
    bool has_task() const { return task_began_.has_value(); }
    const std::optional<Offsets>& offsets() const { return offsets_; }

    bool is_kafka_frozen = false;
    bool is_task_paused = false;
    bool is_producer_idle = false;
    bool is_suspended = false;
    bool is_terminated = false;
    bool are_workers_disabled = false;

  private:
    bool has_waiting_rows() const { return position_ < rows_; }
    void step_task(Time now, bool can_start, bool has_workers);

    std::int64_t rows_ = 0;  ///< one for each step of the world
    std::int64_t position_ = 0;
    std::optional<Time> task_began_ = Time{0};
    Duration without_task_;
    Duration without_database_;
    bool is_task_held_ = false;
    const Election::Master* leader_ = nullptr;
    Time next_reading_{0};
    std::optional<Offsets> offsets_;
};

}  // namespace druidwatch::simulation
