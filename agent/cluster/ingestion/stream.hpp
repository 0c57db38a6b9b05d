#pragma once

#include "cluster/ingestion/supervisor_answers.hpp"

namespace druidwatch::cluster {

/// Druid reads the offsets every 30 s, and a failover hides them for up to a minute and a half.
inline constexpr milliseconds stopped_after = 3min;

/// Two reports with the same offsets give times that differ by the delay of the network.
inline constexpr milliseconds same_offsets_within = 3s;

/// Follows whether the tasks of one supervisor read all partitions. Druid's own flag `healthy`
/// stays true in most stops, so only the offsets count.
///
/// A partition is proved by new offsets in which it has no lag, or its position has moved. The
/// stream has stopped if a partition has had no proof for `stopped_after`. If the Overlord gets no
/// new offsets from the stream, the positions of the tasks can still be a proof.
class Stream {
  public:
    enum class Cause {
        no_offsets,
        beyond_end,  ///< the position is after the last offset, as when a topic was made again
        error,
        no_task,
        task_stands,
        tasks_fail,
    };

    struct Stop {
        Cause cause;
        std::string error{};                    ///< of the supervisor, if it belongs to this stop
        std::vector<std::string> partitions{};  ///< empty: all of them
        /// The offsets are old, and the agent has not watched the tasks long enough to see them
        /// move.
        bool may_be_refuted = false;
    };

    /// Call it with each report of a supervisor that is not suspended.
    void take(const SupervisorReport& report, Instant answered);
    /// The agent got no report for this time. So it does not count as time without a proof.
    void leave_out(Monotonic::duration time);

    const std::optional<Stop>& stop() const { return stop_; }
    /// When all partitions were last proved together; nullopt if they never were.
    std::optional<Instant> proved_at() const { return proved_at_; }
    /// The newest offsets since then, in which rows waited and a position had not moved.
    std::optional<Instant> stalled_at() const { return stalled_at_; }
    /// Whether each partition has had a proof. With a lag, that needs two reports.
    bool was_proved() const { return was_proved_; }
    /// The last proof, or the beginning of the watch.
    Instant unproved_since() const { return proved_at_.value_or(*began_); }
    /// When a position last moved.
    std::optional<Instant> moved_at() const { return moved_at_; }
    /// When the Overlord last got offsets, if the tasks have read on for `stopped_after` since.
    std::optional<Instant> unreachable_since() const;
    /// Whether the last offsets show that no row has come to the partition, and that none waits.
    bool is_idle(const std::string& partition) const;
    bool is_bounded() const { return is_bounded_; }

  private:
    struct Partition {
        PartitionReport last;
        std::int64_t lag_after_move = 0;
        Monotonic waits_since;  ///< for its next proof
        bool was_proved = false;
        bool has_stalled = false;       ///< the last offsets were no proof
        bool is_busy = false;           ///< its position has moved in the last offsets
        bool is_unchanged = false;      ///< in the last offsets
        bool has_transactions = false;  ///< it has kept a small lag while it was idle
        int changes_since_move = 0;     ///< of its lag

        bool has_moved_in(const PartitionReport& report) const;
        /// Returns whether the position has moved.
        bool take(const PartitionReport& report);
        bool has_only_markers() const;
        bool has_aborted_transaction() const;
    };

    void shorten_unseen_wait(Monotonic now);
    void follow_source(const SupervisorReport& report);
    const Partition* find(const std::string& name) const;
    bool is_all_read(const Partition& partition) const;
    void take_offsets(const std::vector<PartitionReport>& reports, Instant read_at);
    void follow_tasks_alone(const SupervisorReport& report, Instant answered);
    std::optional<Stop> find_stop(const SupervisorReport& report, Instant now) const;

    std::vector<Partition> partitions_;  ///< ordered by `is_before`
    std::optional<Instant> began_;
    Monotonic answered_at_;
    std::optional<Monotonic> offsets_read_at_;
    Monotonic waits_for_offsets_since_;
    std::optional<Instant> proved_at_;
    std::optional<Instant> stalled_at_;
    std::optional<Instant> moved_at_;
    std::optional<Monotonic> old_offsets_since_;  ///< the first report with these old offsets
    std::optional<Instant> contact_lost_at_;      ///< set when the tasks have read on
    bool was_proved_ = false;
    bool is_bounded_ = false;
    bool is_rabbit_mq_ = false;
    bool is_lag_current_ = true;
    std::vector<TaskGroup> readers_;  ///< of Kinesis: the tasks that have last got records
    std::optional<Stop> stop_;
};

}  // namespace druidwatch::cluster
