#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/observation.hpp"
#include "net/loop.hpp"
#include "probes/login_backoff.hpp"
#include "probes/poller.hpp"

namespace druidwatch::probes {

/// One question that was asked, for the metrics.
struct ProbeReport {
    std::string_view tier;      ///< a string literal
    std::string_view question;  ///< a string literal
    std::string_view target;
    std::chrono::nanoseconds duration;
    std::optional<Reason> failure;
};

using ProbeMeter = std::function<void(const ProbeReport&)>;

/// Gets the answers to one question. May be empty.
template <class T>
using Sink = std::function<void(cluster::Observation<T>)>;

/// What every probe needs.
struct ProbeContext {
    net::Loop& loop;
    milliseconds timeout{2s};  ///< the deadline of one question
    /// After a start each question is asked once within this time. 0: at once.
    milliseconds first_rounds_within{1s};
    Monotonic not_before{};  ///< no question is due before this time
    ProbeMeter meter;
    std::shared_ptr<LoginMemory> logins{};  ///< empty: each probe remembers its own
};

/// Asks one target its questions. Make it with `make_probe`. Use it only on the loop's thread,
/// where its sinks are called, too.
class Probe : public std::enable_shared_from_this<Probe> {
  public:
    virtual ~Probe() = default;
    Probe(const Probe&) = delete;
    Probe& operator=(const Probe&) = delete;

    void start();

    /// Stops the probe. From now on no sink is called. Questions in progress end in the next turns
    /// of the loop.
    void stop();

    /// Changes all questions to their suspicious interval, or back to the normal one.
    void set_suspicious(bool so);

    std::uint64_t missed_rounds() const;
    const std::string& target() const { return target_; }

  protected:
    /// `tier` must be a string literal.
    Probe(ProbeContext context, std::string_view tier, std::string target);

    virtual void on_start() {}
    virtual void on_stop() {}

    /// Adds a question that is asked again and again. The poller lives as long as the probe. If the
    /// probe runs already, the poller starts at once.
    Poller& ask_every(config::Pace pace, std::string_view question, Poller::Ask ask);
    Poller& ask_every(config::Pace pace, milliseconds phase, Poller::Ask ask);

    /// Runs a task until it ends or the probe is stopped. The probe lives at least as long as the
    /// task.
    void spawn(net::Task<void> task);

    /// Gives the duration to the meter and the answer to `sink`. If a failure does not say what was
    /// asked and whom, adds that. If the question timed out while this process could not listen,
    /// the round counts as missed, and the failure is neither measured nor given to `sink`.
    template <class T>
    void report(std::string_view question, Round& round, cluster::Observation<T> answered,
                const Sink<T>& sink) {
        if (stopped_) return;
        answered.trigger = round.trigger;
        const auto [asked, ended] = std::pair(answered.asked.mono, answered.answered.mono);
        std::optional<Reason> failed;
        if (!answered.answer) {
            const auto& failure = complete(answered.answer.error(), question);
            if (loop().may_have_missed(failure, asked, ended)) {
                round.missed = true;
                return;
            }
            failed = failure.reason;
        }
        measure(question, ended - asked, failed);
        if (sink) sink(std::move(answered));
    }

    /// Reports a failure again, because it is too early to ask the question.
    template <class T>
    void report_again(std::string_view question, Round& round, const Failure& failure,
                      const Sink<T>& sink) {
        const auto now = loop().now();
        report(question, round,
               cluster::Observation<T>{
                   .asked = now, .answered = now, .answer = std::unexpected(failure)},
               sink);
    }

    net::Loop& loop() const { return context_.loop; }
    milliseconds timeout() const { return context_.timeout; }
    Monotonic deadline() const { return context_.loop.in(context_.timeout); }
    bool stopped() const { return stopped_; }

  private:
    const Failure& complete(Failure& failure, std::string_view question) const;
    void measure(std::string_view question, std::chrono::nanoseconds duration,
                 std::optional<Reason> failed) const;

    ProbeContext context_;
    std::string_view tier_;
    std::string target_;
    std::list<Poller> pollers_;
    std::vector<net::TaskHandle> tasks_;
    bool started_ = false;
    bool stopped_ = false;
    bool is_suspicious_ = false;
};

/// Makes a probe that is stopped when its last owner releases it. A cancelled coroutine ends only
/// in a later turn of the loop, and may use its probe until then. So the coroutines keep the probe
/// alive, too.
template <class P, class... Arguments>
std::shared_ptr<P> make_probe(Arguments&&... arguments) {
    auto probe = std::make_shared<P>(std::forward<Arguments>(arguments)...);
    return std::shared_ptr<P>(probe.get(), [probe](P*) { probe->stop(); });
}

}  // namespace druidwatch::probes
