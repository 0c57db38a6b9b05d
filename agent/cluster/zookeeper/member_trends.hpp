#pragma once

#include "cluster/zookeeper/zookeeper_answers.hpp"

namespace druidwatch::cluster {

/// Follows whether a thread of a member takes requests from its queue.
class QueueProgress {
  public:
    void add(const QueueCounters& counters, Monotonic now);

    /// For how long the thread has taken no request although several have come; else 0.
    Monotonic::duration stalled_for() const { return stalled_for_; }
    /// ZooKeeper itself warns of an fsync that takes more than 1 s.
    bool is_stalled() const { return stalled_for_ >= 3s; }
    /// Whether requests may wait, and the agent has not yet seen the thread take one.
    bool is_in_doubt() const { return !has_moved_ && at_last_move_.may_have_backlog(); }

  private:
    QueueCounters at_last_move_;
    Monotonic moved_at_{};
    Monotonic::duration stalled_for_{};
    bool has_moved_ = false;
};

/// What the growth of a member's counters shows. It starts anew when the member's mode changes.
struct MemberTrends {
    std::optional<double> mean_latency{};  ///< ms, of the updates between the last two answers
    /// How many intervals between answers in a row had slow updates. An interval in which no update
    /// has ended is left out: the slower the disk, the more such intervals there are.
    int slow_intervals = 0;
    QueueProgress log{};
    QueueProgress requests{};
    std::optional<Monotonic> digest_differed_at{};

    // These two outlast a change of the mode, because an election resets no queue's counter.
    std::optional<double> last_queued{};
    /// When that counter was last seen to fall. A restart may be too short for any check to fail.
    std::optional<Monotonic> restarted_at{};

    /// `before`: the answer before; nullptr if there is none.
    void add(const ServerState& state, const ServerState* before, milliseconds max_latency,
             Monotonic now);
};

}  // namespace druidwatch::cluster
