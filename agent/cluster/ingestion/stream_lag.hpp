#pragma once

#include "cluster/ingestion/stream.hpp"

namespace druidwatch::cluster {

/// Tells for how long the oldest unread row of one supervisor has been in the stream.
///
/// Druid knows the lag of Kafka only in rows. So this class remembers where each partition ended at
/// earlier times, and looks up when the end passed the position of the task. Old samples are kept
/// further apart than new ones, so an hour needs about 30 samples of 8 bytes for each partition.
class StreamLag {
  public:
    /// A stream that is later than this, and does not catch up, falls behind.
    static constexpr milliseconds far_behind = 10min;

    /// Call it with each report, after `stream` has taken it. `stream` is nullptr while the
    /// supervisor is suspended.
    void take(const SupervisorReport& report, const Stream* stream, Instant answered);

    /// Of the partition that is furthest behind; nullopt if it is not known. The other figures
    /// count only if there is a time.
    std::optional<milliseconds> time(Monotonic now) const;
    /// The oldest unread row is older than the first sample.
    bool is_at_least() const { return is_at_least_; }
    /// Of all partitions. Kinesis does not tell them.
    std::optional<std::int64_t> rows() const;
    bool grows() const;
    /// nullopt unless the lag shrinks.
    std::optional<milliseconds> gone_in() const;
    bool falls_behind() const { return falls_behind_; }

  private:
    struct Partition {
        std::string name;
        std::int64_t position = 0;  ///< of the task
        std::int64_t unread = 0;    ///< the same, but after the markers of transactions
    };

    /// For Kinesis, `waiting` and `written` are in milliseconds, and there are no `ends`.
    struct Sample {
        Monotonic at;
        double waiting = 0;                ///< rows
        double written = 0;                ///< rows, since any fixed time
        std::vector<std::int64_t> ends{};  ///< in the order of `partitions_`
    };

    void follow_partitions(const std::vector<PartitionReport>& reports);
    void take_offsets(const SupervisorReport& report, const Stream* stream, Monotonic read_at);
    void take_delays(const SupervisorReport& report, Monotonic read_at);
    Monotonic arrival_of_unread(std::size_t partition) const;
    void measure_time();
    void thin_out();
    /// The sample to compare with; `sample` itself if there is none.
    const Sample& step_before(const Sample& sample) const;
    /// In rows. It is 0 if the change is too small to mean anything.
    static double growth(const Sample& from, const Sample& to);
    bool has_grown_for_minutes() const;

    std::vector<Partition> partitions_;  ///< ordered by `is_before`
    std::vector<Sample> samples_;        ///< the oldest first
    milliseconds time_{};                ///< at the newest sample
    double slope_ = 0;                   ///< by how many seconds `time_` grows in a second
    bool is_at_least_ = false;
    bool is_current_ = false;
    bool falls_behind_ = false;
    bool is_stopped_ = false;
    Monotonic trend_since_{};  ///< when `is_stopped_` last changed
};

}  // namespace druidwatch::cluster
