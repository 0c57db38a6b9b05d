#pragma once

#include <deque>
#include <utility>

#include "simulation/model/election.hpp"

namespace druidwatch::simulation {

/// The only worker, and a user's task that waits while this worker takes none.
class Worker {
  public:
    /// What the batch jobs do. Each kind lets a further task wait.
    enum class Jobs {
        none,
        backfill,  ///< two of them take all slots
        merge,     ///< the same
        hang_in_slots,
        hang_with_lock,
        wait_for_subtasks,
        fill_queue,
    };
    static constexpr int queue_size = 30;

    void step(Time now) {
        cut_for_ = cut_.of(is_cut, now);
        const bool do_any_fail = fails_tasks || fails_compactions;
        if (do_any_fail && !fails_since) fails_since = now;
        if (!do_any_fail && std::exchange(fails_since, std::nullopt)) ++repairs;
        if (jobs == Jobs::none) jobs_since = now;
    }
    /// Begins these jobs, or ends them.
    void turn(Jobs kind) { jobs = jobs == kind ? Jobs::none : kind; }
    bool has_free_slot() const {
        return !is_full &&
               (jobs == Jobs::none || jobs == Jobs::hang_with_lock || jobs == Jobs::fill_queue);
    }
    bool takes_tasks() const {
        return is_listed && !is_disabled && has_free_slot() && !is_cut && !ignores_tasks;
    }
    milliseconds cut_for() const { return cut_for_; }

    bool is_listed = true;
    bool is_disabled = false;
    bool is_full = false;
    bool is_cut = false;  ///< from the Overlords
    bool ignores_tasks = false;
    bool fails_tasks = false;  ///< those of batch jobs
    bool fails_compactions = false;
    std::optional<Time> fails_since;  ///< either kind
    Jobs jobs = Jobs::none;
    Time jobs_since{};
    int repairs = 0;
    bool has_task_limit = false;
    bool runs_nightly_job = false;  ///< when it has ended, no list of tasks has it
    bool uses_zookeeper = false;    ///< the task runner is `remote`

  private:
    Duration cut_;
    milliseconds cut_for_{};
};

/// A topic with one partition, its supervisor, and the task that reads it.
class Supervisor {
  public:
    /// What the leading Overlord has last read.
    struct Offsets {
        Time read_at;
        std::int64_t end;
        std::int64_t position;
    };

    /// What the task has done with the rows that it has read.
    struct Rows {
        std::int64_t kept = 0;
        std::int64_t unparseable = 0;
        std::int64_t thrown_away = 0;
    };

    /// `leader`: the Overlord that does its work; else nullptr.
    void step(Time now, const Election::Master* leader, const Worker& worker, bool has_database);

    /// Whether this Overlord has started the supervisor.
    bool runs_on(const Server& overlord) const {
        return !is_terminated && !overlord.has(Defect::lacks_extension);
    }
    /// Whether rows don't come for a reason that has no alert of its own, or that has a warning.
    bool has_fault() const {
        return !is_suspended && !is_terminated &&
               (is_kafka_frozen || (has_waiting_rows() && is_task_held_));
    }
    /// Whether the task reads rows, and loses all of them.
    bool keeps_no_rows() const { return (are_rows_unparseable || are_rows_too_old) && reads(); }
    bool reads() const {
        return !is_suspended && !is_terminated && !is_producer_idle && !has_fault();
    }
    bool has_task() const { return task_began_.has_value(); }
    int task_number() const { return task_number_; }
    seconds time_left(Time now) const;
    std::int64_t published() const { return published_; }
    std::int64_t position() const { return position_; }
    /// For how long the oldest unread row has been in the stream.
    milliseconds lag(Time now) const {
        return has_waiting_rows() ? now - *(written_at_.begin() + (position_ - published_)) : 0ms;
    }
    Time last_read() const { return last_read_; }
    const Rows& rows_of_task() const { return rows_of_task_; }
    /// How many tasks have ended with unpublished rows since rows were last published.
    int failures() const { return failures_; }
    const std::optional<Offsets>& offsets() const { return offsets_; }

    bool is_kafka_frozen = false;
    bool is_kafka_hidden = false;  ///< from the Overlords only
    bool is_task_paused = false;
    bool is_task_slow = false;      ///< it reads a quarter of the rows that come
    bool is_task_at_limit = false;  ///< it reads five rows while four come
    bool are_rows_unparseable = false;
    bool are_some_rows_unparseable = false;  ///< a third
    bool are_rows_too_old = false;
    bool has_strict_filter = false;  ///< it keeps one row in four minutes
    bool is_producer_idle = false;
    bool is_suspended = false;
    bool is_terminated = false;
    bool has_new_spec = false;
    bool is_scaled = false;  ///< by its autoscaler
    bool does_publishing_fail = false;
    bool do_tasks_crash = false;  ///< before the supervisor lists them

  private:
    bool has_waiting_rows() const { return position_ < rows_; }
    std::int64_t readable_rows() const;
    void read_row();
    void end_task(bool publishes);
    void step_task(Time now, bool can_start, const Worker& worker);

    std::int64_t rows_ = 0;        ///< one for each step of the world
    std::deque<Time> written_at_;  ///< of each row that is not published
    Time last_read_{0};
    std::int64_t position_ = 0;
    std::int64_t published_ = 0;
    std::int64_t steps_ = 0;
    Rows rows_of_task_;
    int task_number_ = 0;
    int failures_ = 0;
    std::optional<Time> task_began_ = Time{0};
    Duration without_task_;
    Duration without_database_;
    bool is_task_held_ = false;
    const Election::Master* leader_ = nullptr;
    Time next_reading_{0};
    std::optional<Offsets> offsets_;
};

}  // namespace druidwatch::simulation
