#pragma once

#include <optional>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

/// What an `OutcomeWindow` has seen in a span of time. A *run* is a series of failures without a
/// success between them.
struct FailureRate {
    double share = 0;  ///< of the time, from 0 to 1
    /// How many evenly spread requests would measure the share equally well.
    double samples = 0;
    int runs = 0;
    int restarts = 0;           ///< the runs in which the process was gone, or was starting
    Monotonic first_failure{};  ///< the end of the span if there is none
    /// When a request has found that failure, which stands for the time since the request before.
    Monotonic first_failure_seen{};

    // These leave out the longest run, so that one restart or one outage is no rate.
    double repeated_share = 0;
    int repeated_failures = 0;
    Monotonic::duration repeated_for{};  ///< from the first failure to the last failure
};

/// Remembers when one check of one node, or one service, has failed in the last five minutes.
///
/// The window measures time, and does not count requests, because the agent asks up to ten times as
/// often after a failure. A result stands for the time since the previous request. The time until
/// the next request would give too small a share, because a failure shortens that time.
class OutcomeWindow {
  public:
    static constexpr milliseconds length = 5min;

    /// `failure` is nullptr for a success. The result stands for at most `stale_after`.
    void add_request(Monotonic asked, Instant ended, const Failure* failure,
                     milliseconds stale_after);

    /// Counts the time in which the last request has waited for its failure, too.
    void extend_failure();

    /// For a state whose changes are seen at once. The state lasts until the next call.
    /// `since`: when the state began, if its proof took some time.
    void add_state(Instant now, const Failure* failure, std::optional<Instant> since = {});

    /// Time without a result counts as time without a failure.
    FailureRate rate(Monotonic now, Monotonic::duration span) const;

    /// Whether the present run is so long that the fault does not come and go any more.
    bool fails_steadily() const;

    const Failure& last_failure() const { return last_failure_; }
    Instant last_failed_at() const { return last_failed_at_; }

  private:
    /// Equal results in a row, of some seconds.
    struct Period {
        Monotonic end;
        float weight = 0;   ///< the seconds that its results stand for
        float squares = 0;  ///< the sum of the squares of these seconds
        std::uint16_t results = 0;
        bool failed = false;
        bool is_restart = false;
    };

    void append(Monotonic end, Monotonic::duration weight, bool failed);
    void note_result(Instant at, const Failure* failure);

    std::vector<Period> periods_;  ///< oldest first
    Monotonic::duration last_weight_{};
    int failures_in_a_row_ = 0;
    Failure last_failure_{};
    Instant last_failed_at_{};
};

}  // namespace druidwatch::cluster
