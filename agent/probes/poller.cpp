#include "probes/poller.hpp"

namespace druidwatch::probes {

using cluster::Trigger;

Poller::Poller(net::Loop& loop, Cadence cadence, Ask ask)
    : loop_(loop), cadence_(cadence), ask_(std::move(ask)) {}

void Poller::start(std::weak_ptr<void> owner) {
    owner_ = std::move(owner);
    state_ = State::waiting;
    plan_next_round();
}

void Poller::stop() {
    state_ = State::stopped;
    next_round_.reset();
    round_.cancel();
}

void Poller::plan_next_round() {
    if (state_ != State::waiting) return;
    if (is_due_now_ || cadence_.due() <= loop_.now().mono) {
        begin_round_soon();
    } else {
        next_round_.emplace(loop_.wheel(), cadence_.due(), [this] { begin_round_soon(); });
    }
}

/// The round begins in the next turn of the loop, because the caller may be recording an answer.
void Poller::begin_round_soon() {
    state_ = State::asking;
    next_round_.reset();
    loop_.post([this, owner = owner_] {
        const auto alive = owner.lock();
        if (!alive || state_ == State::stopped) return;
        round_.detach();  // if the last round never waited, its task may be ending just now
        round_ = loop_.start(run_round(alive));
        // The round has run until its first wait, and may have stopped this poller.
        if (state_ == State::stopped) round_.cancel();
    });
}

net::Task<void> Poller::run_round(std::shared_ptr<void> /*owner*/) {
    is_due_now_ = false;
    Round round{.trigger = std::exchange(trigger_, Trigger::poll), .began = loop_.now().mono};
    cadence_.begun(round.began);
    co_await ask_(round);
    if (state_ == State::stopped) co_return;
    round_.detach();
    cadence_.finished(loop_.now().mono);
    // While answers are missing, an overloaded agent skips every second round of all frequent
    // checks. Without spare time, it could never tell a silent node from its own delay.
    if (loop_.wheel().delays().needs_spare_time()) cadence_.skip_round_before(round.began + 1s);
    if (round.missed) {
        cadence_.count_missed_round();
        cadence_.due_by(loop_.in(retry));
    }
    state_ = State::waiting;
    plan_next_round();
}

void Poller::ask_now(Trigger trigger) {
    trigger_ = trigger;
    is_due_now_ = true;
    plan_next_round();
}

void Poller::ask_again_within(milliseconds pause) {
    cadence_.due_by(loop_.now().mono + pause);
    plan_next_round();
}

void Poller::set_fast(bool so) {
    if (cadence_.set_fast(so, loop_.now().mono)) plan_next_round();
}

}  // namespace druidwatch::probes
