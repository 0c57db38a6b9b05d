#include "probes/druid/router_probe.hpp"

#include "probes/druid/answers.hpp"

namespace druidwatch::probes::druid {

using cluster::Role;
using cluster::Trigger;

namespace {

std::string_view routed_question(Role role) {
    return role == Role::coordinator ? "routed_coordinator" : "routed_overlord";
}

}  // namespace

RouterProbe::RouterProbe(ProbeContext context, HttpTarget http, net::HttpClient& slow,
                         config::Pace health, config::Pace routed, std::function<bool()> quorum,
                         Sinks sinks)
    : Probe(std::move(context), "router", http.node()),
      http_(std::move(http)),
      scheme_(loop()),
      slow_(loop(), slow, routed.interval, std::move(quorum), [this] { routed_.ask_now(); }),
      sinks_(std::move(sinks)),
      health_(ask_every(health, "health", [this](Round& round) { return ask_health(round); })),
      routed_(ask_every(routed, "routed_leader",
                        [this](Round& round) { return ask_routed_leaders(round); })) {
    ask_every(routed, "brokers", [this](Round&) { return ask_brokers(); });
}

void RouterProbe::ask_now(Trigger trigger) { health_.ask_now(trigger); }

void RouterProbe::on_start() {
    http_.watch_connection([this] { ask_now(Trigger::connection_closed); });
}

void RouterProbe::on_stop() {
    http_.unwatch_connection();
    slow_.close_connections(http_.url);
}

net::Task<void> RouterProbe::ask_health(Round& round) {
    auto went = co_await exchange(loop(), http_.client, http_.get(health_path, timeout()));
    co_await scheme_.explain(http_.url, went);
    // The first answer must tell of the Brokers, too. Otherwise an alert that fired before the
    // agent restarted would end and fire again.
    if (went.response && !was_asked_for_brokers_) co_await ask_brokers();
    if (went.response) slow_.node_answered();
    auto seen = observe(std::move(went), parse_health);
    if (seen.answer) seen.answer = has_all_brokers_;
    report("health", round, std::move(seen), sinks_.healthy);
}

net::Task<void> RouterProbe::ask_brokers() {
    const auto went =
        co_await exchange(loop(), http_.client, http_.get(brokers_of_router_path, timeout()));
    if (!went.response) co_return;
    const auto told = has_all_brokers(went.response->status, went.response->body);
    was_asked_for_brokers_ = true;
    has_all_brokers_ = told.value_or(true);
    if (sinks_.tells_brokers && !stopped()) sinks_.tells_brokers(told.has_value());
}

net::Task<void> RouterProbe::ask_routed_leaders(Round& round) {
    for (const auto role : roles_) co_await ask_routed_leader(role, round);
    // The first role may have closed the gate for the other, so the other one is first next time.
    std::swap(roles_.front(), roles_.back());
}

net::Task<void> RouterProbe::ask_routed_leader(Role role, Round& round) {
    auto went = co_await slow_.ask(http_.get(is_leader_path(role), timeout()));
    if (!went) co_return;
    report(routed_question(role), round, observe(std::move(*went), parse_routed_leader),
           sinks_.routed_leader[static_cast<std::size_t>(role)]);
}

}  // namespace druidwatch::probes::druid
