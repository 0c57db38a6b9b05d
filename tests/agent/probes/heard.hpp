#pragma once

#include <deque>
#include <memory>

#include "cluster/all_checks.hpp"
#include "cluster/observation.hpp"
#include "net/loop/waiter.hpp"
#include "probes/probe.hpp"

namespace druidwatch::probes {

/// What a probe told its sink; a test awaits one observation after the other.
template <class T>
class Heard {
  public:
    /// Takes the answers to this check, and ignores the others.
    template <class Node>
    Sink sink(const cluster::Check<Node, T>& check) {
        return [state = state_, &check](const cluster::Answer& answer) {
            if (!answer.to(check)) return;
            state->observations.push_back(*answer.to(check));
            state->arrived.wake();
        };
    }

    net::Task<cluster::Observation<T>> next() {
        while (state_->observations.empty()) co_await state_->arrived.wait();
        auto first = std::move(state_->observations.front());
        state_->observations.pop_front();
        co_return first;
    }

    bool empty() const { return state_->observations.empty(); }

  private:
    struct State {
        std::deque<cluster::Observation<T>> observations;
        net::Waiter arrived;
    };
    std::shared_ptr<State> state_ = std::make_shared<State>();
};

/// Once at the start, then only when poked. Regular rounds follow the uptime of the machine, so
/// with a shorter interval one may fall into a test.
inline constexpr config::PollInterval on_demand{.interval = 7 * 24h, .fast = 7 * 24h};

using Intervals =
    std::vector<std::pair<config::PollInterval config::Poll::*, config::PollInterval>>;

/// Adds these sinks and intervals. All other checks are `on_demand`.
inline ProbeContext heard_by(ProbeContext context, std::vector<Sink> sinks,
                             const Intervals& intervals = {}) {
    auto poll = std::make_shared<config::Poll>();
    cluster::for_each_check([&](const auto& check) { *poll.*check.interval = on_demand; });
    for (const auto& [key, interval] : intervals) *poll.*key = interval;
    context.poll = poll;
    context.sink = [sinks = std::move(sinks)](const cluster::Answer& answer) {
        for (const auto& sink : sinks) sink(answer);
    };
    return context;
}

}  // namespace druidwatch::probes
