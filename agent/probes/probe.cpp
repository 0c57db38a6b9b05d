#include "probes/probe.hpp"

#include <fmt/format.h>

namespace druidwatch::probes {
namespace {

net::Task<void> keeping(std::shared_ptr<Probe>, net::Task<void> task) { co_await std::move(task); }

}  // namespace

Probe::Probe(ProbeContext context, Tier tier, std::string target)
    : context_(std::move(context)),
      tier_(tier),
      target_(context_.node.empty() ? std::move(target) : context_.node) {}

void Probe::start() {
    if (started_) return;
    on_start();
    started_ = true;
    for (auto& poller : pollers_) poller.start(weak_from_this());
}

void Probe::stop() {
    if (std::exchange(stopped_, true)) return;
    on_stop();
    tasks_.clear();
    for (auto& poller : pollers_) poller.stop();
}

void Probe::set_fast(bool so) {
    if (!so && !is_fast_) return;
    is_fast_ = so;
    for (auto& poller : pollers_) poller.set_fast(so);
}

std::uint64_t Probe::missed_rounds() const {
    std::uint64_t missed = 0;
    for (const auto& poller : pollers_) missed += poller.missed_rounds();
    return missed;
}

milliseconds Probe::phase_of(const cluster::CheckInfo& check) const {
    return Cadence::phase_of(fmt::format("{} {}", target_, check.id));
}

std::size_t Probe::number_of_round(const cluster::CheckInfo& check) const {
    const auto interval = interval_of(check).interval;
    const auto time = loop().now().mono.time_since_epoch() + interval - phase_of(check) % interval;
    // Suppose that a fault returns every 15 s. Requests every 30 s may all fall into its breaks,
    // but requests every 25 s do not. A fault that returns every 25 s can still hide.
    return static_cast<std::size_t>(time * 6 / (interval * 5));
}

Poller& Probe::ask_every(const cluster::CheckInfo& check, Poller::Ask ask) {
    return ask_every(interval_of(check), phase_of(check), std::move(ask));
}

Poller& Probe::ask_every(config::PollInterval intervals, milliseconds phase, Poller::Ask ask) {
    auto& loop = context_.loop;
    const Cadence cadence(intervals, phase, std::max(loop.now().mono, context_.not_before),
                          context_.first_rounds_within);
    auto& poller = pollers_.emplace_back(loop, cadence, std::move(ask), context_.rounds.get());
    poller.set_fast(is_fast_);
    if (started_ && !stopped_) poller.start(weak_from_this());
    return poller;
}

void Probe::spawn(net::Task<void> task) {
    std::erase_if(tasks_, [](const net::TaskHandle& one) { return !one.running(); });
    tasks_.push_back(context_.loop.start(keeping(shared_from_this(), std::move(task))));
}

bool Probe::measure(std::string_view id, Round& round, Monotonic asked, Monotonic ended,
                    Failure* failure) const {
    if (stopped_) return false;
    ProbeReport report{tier_, id, target_, ended - asked, {}};
    if (failure) {
        if (loop().may_have_missed(*failure, asked, ended)) {
            round.missed = true;
            if (failure->reason == Reason::local && context_.meter)
                context_.meter({tier_, id, target_, {}, Reason::local, failure->answer});
            return false;
        }
        round.has_failed = true;
        if (failure->attempted.empty()) failure->attempted = id;
        if (failure->target.empty()) failure->target = target_;
        report.failure = failure->reason;
        report.error = failure->answer;
        // A request of an earlier round still hangs. That round has measured it.
        if (asked < round.began) report.duration = {};
    }
    if (context_.meter) context_.meter(report);
    return true;
}

}  // namespace druidwatch::probes
