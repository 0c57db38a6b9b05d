#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/check.hpp"
#include "cluster/observation.hpp"
#include "net/loop/loop.hpp"
#include "probes/login_backoff.hpp"
#include "probes/poller.hpp"

namespace druidwatch::probes {

namespace checks = cluster::checks;

/// One check that was asked, for the metrics.
struct ProbeReport {
    Tier tier;
    std::string_view check;  ///< a string literal
    std::string_view target;
    std::chrono::nanoseconds duration;
    std::optional<Reason> failure;
    std::string_view error{};  ///< the text of the failure
};

using ProbeMeter = std::function<void(const ProbeReport&)>;

using Sink = std::function<void(cluster::Answer)>;

/// What every probe needs.
struct ProbeContext {
    net::Loop& loop;
    milliseconds timeout{2s};  ///< the deadline of one check
    /// After a start each check is asked once within this time. 0: at once.
    milliseconds first_rounds_within{1s};
    Monotonic not_before{};  ///< no check is due before this time
    ProbeMeter meter;
    std::shared_ptr<LoginMemory> logins = std::make_shared<LoginMemory>();
    std::shared_ptr<const config::Poll> poll = std::make_shared<config::Poll>();
    Sink sink{};         ///< gets every answer
    std::string node{};  ///< the label of the target, if it is not the address that is asked
    std::shared_ptr<net::JobGroup> rounds{};  ///< of all probes of the cluster
};

/// Asks one target its checks. Make it with `make_probe`. Use it only on the loop's thread,
/// where its sink is called, too.
class Probe : public std::enable_shared_from_this<Probe> {
  public:
    virtual ~Probe() = default;
    Probe(const Probe&) = delete;
    Probe& operator=(const Probe&) = delete;

    /// A second call does nothing.
    void start();

    /// Stops the probe. From now on its sink is not called. Checks in progress end in the next
    /// turns of the loop.
    void stop();

    /// Changes all checks to their fast interval, or back to the normal one.
    void set_fast(bool so);

    /// Whether it waits before it repeats a login that has failed. A new probe would not wait.
    virtual bool pauses_logins() const { return false; }

    std::uint64_t missed_rounds() const;
    const std::string& target() const { return target_; }

  protected:
    Probe(ProbeContext context, Tier tier, std::string target);

    virtual void on_start() {}
    virtual void on_stop() {}

    /// Adds a check that is asked again and again. The poller lives as long as the probe. If the
    /// probe runs already, the poller starts at once.
    Poller& ask_every(const cluster::CheckInfo& check, Poller::Ask ask);
    Poller& ask_every(config::PollInterval intervals, milliseconds phase, Poller::Ask ask);

    /// Runs a task until it ends or the probe is stopped. The probe lives at least as long as the
    /// task.
    void spawn(net::Task<void> task);

    /// Gives the duration to the meter and the answer to the sink. `node` is the target by default.
    template <class Node, class T>
    void report(const cluster::Check<Node, T>& check, Round& round, cluster::Observation<T> seen,
                const std::string& node = {}) {
        if (measure(check.id, round, seen))
            emit({check, node.empty() ? target_ : node, std::move(seen)});
    }

    /// The first half of `report`. If a failure does not say what was asked and whom, adds that.
    /// Returns false if the request failed because of this process. Then the round is missed, and
    /// the last answer becomes too old: the node is unknown.
    template <class T>
    bool measure(std::string_view id, Round& round, cluster::Observation<T>& seen) const {
        seen.trigger = round.trigger;
        return measure(id, round, seen.asked.mono, seen.answered.mono,
                       seen.answer ? nullptr : &seen.answer.error());
    }
    void emit(cluster::Answer answer) const {
        if (!stopped_ && context_.sink) context_.sink(std::move(answer));
    }

    config::PollInterval interval_of(const cluster::CheckInfo& check) const {
        return *context_.poll.*check.interval;
    }

    /// Grows by one when the check is due: after five sixths of its normal interval. All targets
    /// count alike, but each at its own phase.
    std::size_t number_of_round(const cluster::CheckInfo& check) const;

    net::Loop& loop() const { return context_.loop; }
    LoginMemory& logins() const { return *context_.logins; }
    milliseconds timeout() const { return context_.timeout; }
    Monotonic deadline() const { return loop().in(loop().with_own_delay(timeout())); }
    bool stopped() const { return stopped_; }

  private:
    bool measure(std::string_view id, Round& round, Monotonic asked, Monotonic ended,
                 Failure* failure) const;

    milliseconds phase_of(const cluster::CheckInfo& check) const;

    ProbeContext context_;
    Tier tier_;
    std::string target_;
    std::list<Poller> pollers_;
    std::vector<net::TaskHandle> tasks_;
    bool started_ = false;
    bool stopped_ = false;
    bool is_fast_ = false;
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
