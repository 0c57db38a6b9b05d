#pragma once

#include <functional>
#include <memory>

#include "cluster/observation.hpp"
#include "net/loop/loop.hpp"
#include "probes/cadence.hpp"

namespace druidwatch::probes {

/// One run of a check.
struct Round {
    cluster::Trigger trigger = cluster::Trigger::poll;
    /// This process could not listen, so an answer may have come without being heard.
    bool missed = false;
    Monotonic began{};
    bool has_failed = false;  ///< a failure was reported
};

/// Runs one check again and again: waits until it is due or `ask_now` is called, asks, and
/// begins again. Only one round runs at a time. Between two rounds it has no coroutine, because
/// thousands of waiting coroutines need much memory.
class Poller {
  public:
    /// Asks once. The function has its own deadline, and passes on the answer itself.
    using Ask = std::function<net::Task<void>(Round&)>;

    /// How soon to ask again if a round failed by chance, even if the interval is long.
    static constexpr milliseconds retry{1s};

    Poller(net::Loop& loop, Cadence cadence, Ask ask, net::JobGroup* group = nullptr);

    /// `owner` has this poller and all that `ask` uses. A round keeps it alive.
    void start(std::weak_ptr<void> owner);

    /// Cancels the round in progress. No other one begins.
    void stop();

    /// Asks at once. If a round is running, asks again after it, because that round may have seen
    /// an older state.
    void ask_now(cluster::Trigger trigger = cluster::Trigger::poll);

    /// For a round without a result: the next one comes within `pause`, even if the interval is
    /// long.
    void ask_again_within(milliseconds pause);

    /// While the target is suspicious, its rounds come in the fast interval. An overloaded agent
    /// keeps the normal interval instead, and runs these rounds before those of other clusters.
    void set_fast(bool so);

    /// Counts the rounds that could not start in time, and those whose `missed` is true.
    std::uint64_t missed_rounds() const { return cadence_.missed_rounds(); }

  private:
    enum class State : std::uint8_t { stopped, waiting, asking };

    void plan_next_round();
    void begin_round();
    net::Task<void> run_round(std::shared_ptr<void> owner);

    net::Loop& loop_;
    std::weak_ptr<void> owner_;
    net::Job next_round_;
    net::TaskHandle round_;
    Cadence cadence_;
    Ask ask_;
    State state_ = State::stopped;
    bool is_suspicious_ = false;
    bool has_failed_ = false;                            ///< the last round
    bool is_due_now_ = false;                            ///< somebody wants an answer now
    cluster::Trigger trigger_ = cluster::Trigger::poll;  ///< of the next round
};

}  // namespace druidwatch::probes
