#include "probes/poller.hpp"

namespace druidwatch::probes {

using cluster::Trigger;

/// While checks wait for CPU time, a suspicious cluster gets its turn this much sooner.
constexpr milliseconds patience_without_suspicion = 2s;

/// With so many checks, an agent would wake up every few milliseconds for one or two requests.
constexpr std::size_t timers_of_large_agent = 1000;

Poller::Poller(net::Loop& loop, Cadence cadence, Ask ask, net::JobGroup* group)
    : loop_(loop),
      next_round_(
          loop.jobs(), [this] { begin_round(); }, group),
      cadence_(cadence),
      ask_(std::move(ask)) {}

void Poller::start(std::weak_ptr<void> owner) {
    owner_ = std::move(owner);
    state_ = State::waiting;
    plan_next_round();
}

void Poller::stop() {
    state_ = State::stopped;
    next_round_.cancel();
    round_.cancel();
}

void Poller::plan_next_round() {
    if (state_ != State::waiting) return;
    if (is_due_now_) return next_round_.plan(std::min(cadence_.due(), loop_.now().mono), 0ms);
    if (is_suspicious_) return next_round_.plan(cadence_.due(), 0ms);
    const bool is_large = loop_.wheel().size() >= timers_of_large_agent;
    next_round_.plan(is_large ? cadence_.due_in_batch() : cadence_.due(),
                     patience_without_suspicion);
}

void Poller::begin_round() {
    const auto owner = owner_.lock();
    if (!owner) return;
    state_ = State::asking;
    round_.detach();  // if the last round never waited, its task may be ending just now
    round_ = loop_.start(run_round(owner));
    // The round has run until its first wait, and may have stopped this poller.
    if (state_ == State::stopped) round_.cancel();
}

net::Task<void> Poller::run_round(std::shared_ptr<void> /*owner*/) {
    is_due_now_ = false;
    Round round{.trigger = std::exchange(trigger_, Trigger::poll), .began = loop_.now().mono};
    cadence_.begun(round.began);
    co_await ask_(round);
    if (state_ == State::stopped) co_return;
    round_.detach();
    cadence_.finished(loop_.now().mono);
    if (!is_suspicious_ && loop_.jobs().is_behind()) cadence_.skip_rare_round(round.began);
    // Without fast polling, one failed request of a rare check would last for a whole hold.
    if (!std::exchange(has_failed_, round.has_failed) && has_failed_ && loop_.is_overloaded())
        cadence_.due_by(loop_.in(std::max(retry, cadence_.fast_interval())));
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
    const bool was_suspicious = std::exchange(is_suspicious_, so);
    if (cadence_.set_fast(so && !loop_.is_overloaded(), loop_.now().mono) || so != was_suspicious)
        plan_next_round();
}

}  // namespace druidwatch::probes
