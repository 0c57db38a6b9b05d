#pragma once

#include <algorithm>
#include <optional>

#include "cluster/failure_log.hpp"
#include "cluster/observation.hpp"

namespace druidwatch::cluster {

/// Some alerts wait for a time that a server reports, such as a session timeout. Such a setting may
/// be an hour. So the agent takes at most this time from a server.
inline constexpr milliseconds longest_delay_by_server = 2min;

/// The time since the last event that makes older answers unreliable: a restart, a freeze, a time
/// without sight, or a change of leader. A rule names the epochs that an answer depends on, and
/// gets the answer only if it belongs to all of them. The default epoch contains every answer.
class Epoch {
  public:
    Epoch() = default;
    explicit Epoch(std::optional<Monotonic> begin) : begin_(begin.value_or(Monotonic::min())) {}

    /// The request counts, not the answer: an answer may tell the state at any time between them.
    template <class T>
    bool contains(const Observation<T>& observation) const {
        return contains(observation.asked.mono);
    }
    bool contains(Monotonic time) const { return time >= begin_; }

    /// Since when a state is proved that was first seen at `since`: only this epoch counts.
    Instant proved_since(Instant since) const {
        return contains(since.mono) ? since : since + (begin_ - since.mono);
    }

    /// The time that belongs to both.
    friend Epoch operator&(Epoch a, Epoch b) { return Epoch(std::max(a.begin_, b.begin_)); }

  private:
    Monotonic begin_ = Monotonic::min();
};

/// Remembers the interruptions of one check of one node, and the epochs that began with them.
class Timeline {
  public:
    /// A process answers a liveness check from memory. If that takes so long, it has stood still.
    static constexpr milliseconds freeze_after{500};

    /// `failure` is nullptr for an answer.
    void add(const Failure* failure, Instant asked, Instant ended);
    /// Whether `add` needs the next answer, even if that answer comes in time.
    bool is_interrupted() const { return failing_since_ || is_late_ || busy_weight_ > 0; }

    /// Since the host last refused a connection. What answers now is another process.
    Epoch since_restart() const { return restart_; }
    /// Since the start of the process that gave the last answer, even if that process has ended.
    Epoch of_last_process() const { return last_process_; }
    /// Since the node last gave no response: it was frozen, or out of the agent's sight.
    Epoch since_silence() const { return silence_; }
    /// Since the last freeze that was too short for a timeout. While the answers are still late,
    /// the node is slow and not frozen.
    Epoch since_freeze() const { return is_late_ ? Epoch() : freeze_; }

    /// While the check fails: when the first of the failures in a row was asked.
    std::optional<Monotonic> failing_since() const { return failing_since_; }
    /// For how long the node has refused more than two of three requests because it is busy.
    Monotonic::duration busy_for(Monotonic now) const {
        return busy_weight_ > 0 ? now - busy_since_ : 0s;
    }
    /// Whether the host has accepted a new connection since the node fell silent. One is enough:
    /// the host stops accepting when the backlog of a process that hangs is full.
    bool was_accepted_while_silent() const { return was_accepted_; }
    const FailureLog& failures() const { return failures_; }

  private:
    Epoch restart_;
    Epoch last_process_;
    Epoch silence_;
    Epoch freeze_;
    std::optional<Monotonic> failing_since_;
    Monotonic busy_since_{};
    int busy_weight_ = 0;  ///< a refusal adds one, and each other result takes two away
    bool is_late_ = false;
    bool was_accepted_ = false;
    FailureLog failures_;
};

}  // namespace druidwatch::cluster
