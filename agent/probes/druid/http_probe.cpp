#include "probes/druid/http_probe.hpp"

namespace druidwatch::probes::druid {

Result<cluster::ServersSeen> LastServerList::parse(const net::HttpResponse& response) {
    if (response.status != response_.status || response.body != response_.body) {
        servers_ = checks::broker_servers.parse(response.status, response.body);
        response_ = response;
    }
    return servers_;
}

HttpProbe::HttpProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                     const cluster::NodeKind& kind, const cluster::Process& node)
    : Probe(std::move(context), kind.tier, node.node),
      dependencies_(std::move(dependencies)),
      gate_(dependencies_->gates.of(node.url)),
      is_proxy_(kind.is_proxy) {}

Poller& HttpProbe::poll(const cluster::CheckInfo& check, Poller::Ask ask) {
    auto& poller = ask_every(check, std::move(ask));
    if (check.is_liveness) {
        liveness_pollers_.push_back(&poller);
        interval_after_pause_ = std::max<milliseconds>(1s, interval_of(check).fast / 2);
    }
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
    if (went && !what.needs_login) is_alive_ = went->response.has_value();
    if (went && !what.needs_login && own_settings_) notice_new_process(went->response);
    if (went && next_look_ && !what.needs_login) look_at_gate();
    if (went && !what.needs_login) watch_for_pauses(went->response, went->answered.mono);
    if (went && !what.needs_login && answer_about_clock_) tell_clock(*went);
    co_return went;
}

net::Task<std::optional<cluster::Observation<cluster::ServersSeen>>> HttpProbe::ask_once(
    const cluster::Check<cluster::Broker, cluster::ServersSeen>& check) {
    auto went = co_await send(check);
    if (!went) co_return std::nullopt;
    co_return observe_as<cluster::ServersSeen>(*std::move(went), [this](const auto& response) {
        return dependencies_->last_server_list.parse(response);
    });
}

net::Task<std::optional<HttpExchange>> HttpProbe::send_on_new_connection(
    cluster::CheckRequest what) {
    constexpr milliseconds after_failure = 15s;
    if (!is_alive_) {
        new_connections_->ask_again_within(after_failure);
        co_return std::nullopt;
    }
    // A handshake takes longer than an answer on a kept connection.
    SendOptions options{.timeout = 2 * timeout(), .new_connection = true};
    auto went = *co_await gate_->send(dependencies_->caller, what, std::move(options));
    if (!went.response) new_connections_->ask_again_within(after_failure);
    co_return went;
}

/// A wrong password must not fail at each Historical, too.
bool HttpProbe::may_ask_own_settings() {
    const auto now = loop().now().mono;
    if (is_alive_ && is_login_accepted(dependencies_->view(), now)) {
        own_settings_asked_ = now;
        return true;
    }
    // If the node is away, its return is the next reason to ask.
    if (!own_settings_pause_ || is_alive_) own_settings_->ask_again_within(2s);
    return false;
}

/// What answers after a refused connection is a new process. After another failure, it only may be
/// one, and a node that fails often must not get more requests for that.
void HttpProbe::notice_new_process(const Result<net::HttpResponse>& response) {
    if (!response || response->status >= 500) {
        const bool has_ended = !response && response.error().reason == Reason::refused;
        own_settings_pause_ = has_ended ? 5s : own_settings_pause_.value_or(5min);
    }
    const bool is_starting = response && own_settings_pause_ == 5s;
    if (!own_settings_pause_ || !response || (response->status >= 500 && !is_starting)) return;
    const auto due = own_settings_asked_ + *std::exchange(own_settings_pause_, {});
    own_settings_->ask_again_within(
        std::max(std::chrono::ceil<milliseconds>(due - loop().now().mono), 0ms));
}

/// A check every 5 s misses most pauses of 5 s. So a node that answers again after a timeout is
/// asked more often for a while.
void HttpProbe::watch_for_pauses(const Result<net::HttpResponse>& response, Monotonic now) {
    if (!response && response.error().reason == Reason::timed_out) may_pause_until_ = now + 2min;
    if (!response || now >= may_pause_until_ || loop().is_overloaded()) return;
    for (auto* poller : liveness_pollers_) poller->ask_again_within(interval_after_pause_);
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

/// The list is repeated, so that it becomes too old if a reload replaces this probe.
void HttpProbe::tell_own_failures() {
    if (!own_failures_) {
        own_failures_ =
            &ask_every(checks::own_failures<cluster::Broker>, [this](Round&) -> net::Task<void> {
                const auto now = loop().now();
                emit(answer_about_own_failures_(
                    target(), {.asked = now,
                               .answered = now,
                               .answer = special_.own_failures(dependencies_->caller.is_command)}));
                co_return;
            });
    }
    own_failures_->ask_now();
}

/// Each answer has the time, but the view gets it only if the offset is new or has become old.
void HttpProbe::tell_clock(const HttpExchange& went) {
    constexpr seconds precision{3};  // the header has whole seconds, and the answer takes time
    const auto now = went.answered.mono;
    if (!went.response || !went.response->date || now - went.asked.mono > precision - 1s) return;
    const auto ahead = std::chrono::ceil<seconds>(*went.response->date - went.answered.wall);
    const bool has_changed = std::chrono::abs(ahead - told_clock_.ahead) > precision;
    if (!has_changed && now < repeat_clock_at_) return;
    if (has_changed) told_clock_ = {ahead};
    repeat_clock_at_ = now + interval_of(checks::clock<cluster::Broker>).interval;
    emit(answer_about_clock_(
        target(), {.asked = went.asked, .answered = went.answered, .answer = told_clock_}));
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
