#pragma once

#include "probes/druid/samples/sample_requests.hpp"

namespace druidwatch::probes::druid {

/// Goes over all segments of all data sources, a few in each step, so that queries find a damaged
/// segment. It does no I/O: the caller sends `next_path`, and passes the answer to `take`.
///
/// The data sources take turns, so a large one does not keep the small ones waiting. Each goes from
/// its newest segments to its oldest. The full list of a large data source would cost a Broker
/// seconds, so one request asks for a period that has only some time chunks.
class SegmentPass {
  public:
    static constexpr milliseconds step = 12s;
    static constexpr std::size_t segments_per_step = 16;
    /// Between the last request of a pass and the next pass of that data source.
    static constexpr milliseconds shortest_pause = 170s;
    static constexpr std::size_t most_damaged = 8;
    static constexpr milliseconds damaged_again_after = 20s;

    void follow(const std::vector<std::string>& data_sources);

    /// nullopt while segments wait for their query, or while no data source is due.
    std::optional<std::string> next_path(Monotonic now);
    void take(int status, std::string_view body);
    /// Goes on with the next data source.
    void take(const Failure& failure);

    /// The segments for this step, without those that are known to be damaged.
    std::vector<Sample> next_segments();

    /// A sample query has failed. Its segment may be the cause, and not its server.
    void note_doubt(const Sample& sample, Monotonic now);
    /// That sample, or else the damaged segment that has waited longest, if its query is due.
    std::optional<Sample> next_to_examine(Monotonic now);
    /// Call it with each result of a query of one segment.
    void note_result(const Sample& segment, bool is_damaged, Monotonic now);
    /// Such a segment must be no sample, or its whole server would seem to fail. Several damaged
    /// segments may be a whole disk, so they stay samples.
    bool is_only_damaged(const Sample& segment) const;

  private:
    /// With 1000 partitions in each hour, the first answer has 3 MB.
    static constexpr milliseconds first_period = 6h;

    struct Progress {
        std::vector<Interval> ahead{};  ///< the intervals with segments that this pass still needs
        milliseconds period = first_period;  ///< of these, for the next request
        bool may_period_grow = true;
        std::size_t segments = 0;  ///< in this pass
        bool is_small = false;     ///< one request can list all its segments
        Monotonic paused_until{};
    };
    struct Damaged {
        Sample segment;
        Monotonic asked_at;
    };

    bool begin_turn(Monotonic now);
    void take_candidates(std::vector<Sample> candidates);

    std::map<std::string, Progress> data_sources_;
    std::string current_;  ///< whose turn it is, or was last
    bool is_in_turn_ = false;
    Monotonic asked_at_{};
    std::vector<Sample> waiting_;
    std::vector<Damaged> damaged_;
    std::optional<Sample> doubted_;
    Monotonic next_doubt_at_{};
};

}  // namespace druidwatch::probes::druid
