#include "probes/druid/http_probe.hpp"

namespace druidwatch::probes::druid {

HttpProbe::HttpProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                     const cluster::NodeKind& kind, const cluster::Process& node)
    : Probe(std::move(context), kind.tier, node.node),
      dependencies_(std::move(dependencies)),
      gate_(dependencies_->gates.of(node.url)),
      is_proxy_(kind.is_proxy) {}

Poller& HttpProbe::poll(const cluster::CheckInfo& check, Poller::Ask ask) {
    auto& poller = ask_every(check, std::move(ask));
    if (check.is_liveness) liveness_pollers_.push_back(&poller);
    if (check.may_block()) blocking_pollers_.push_back(&poller);
    return poller;
}

void HttpProbe::ask_now(cluster::Trigger trigger) {
    for (auto* poller : liveness_pollers_) poller->ask_now(trigger);
}

void HttpProbe::run_blocking_checks_now() {
    for (auto* poller : blocking_pollers_) poller->ask_now();
}

net::Task<Passage> HttpProbe::send(cluster::CheckRequest what, milliseconds within) {
    SendOptions options{
        .timeout = within, .interval = blocking_interval_, .new_connection = is_proxy_};
    auto went = co_await gate_->send(dependencies_->caller, what, std::move(options));
    if (!went && is_about_node(went.error())) look_at_gate_later();
    if (went && next_look_ && !what.needs_login) look_at_gate();
    co_return went;
}

void HttpProbe::look_at_gate() {
    if (gate_->refusal_of_blocking(dependencies_->caller)) return look_at_gate_later();
    next_look_.reset();
    run_blocking_checks_now();
}

void HttpProbe::look_at_gate_later() {
    if (stopped()) return;
    next_look_ =
        std::make_unique<net::Timer>(loop().wheel(), loop().in(1s), [this] { look_at_gate(); });
}

void HttpProbe::on_start() {
    if (keeps_connections() && !is_proxy_)
        gate_->watch_connection([this] { ask_now(cluster::Trigger::connection_closed); });
}

void HttpProbe::on_stop() {
    next_look_.reset();
    if (keeps_connections() && !is_proxy_) gate_->close_connections();
}

void HttpProbe::reconnect() {
    // After a stop, the connection may belong to the next probe of this node.
    if (stopped() || !keeps_connections()) return;
    gate_->close_connections();
    on_start();
}

}  // namespace druidwatch::probes::druid
