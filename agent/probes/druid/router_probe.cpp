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

RouterProbe::RouterProbe(ProbeContext context, HttpTarget http, net::HttpClient& slow, Paces paces,
                         std::function<bool()> quorum, Sinks sinks,
                         std::shared_ptr<SqlEngine> engine)
    : Probe(std::move(context), "router", http.node()),
      http_(std::move(http)),
      scheme_(loop()),
      slow_(loop(), slow, paces.routed.interval, std::move(quorum), [this] { routed_.ask_now(); }),
      engine_(std::move(engine)),
      queries_(loop(), http_.client),
      sinks_(std::move(sinks)),
      health_(
          ask_every(paces.health, "health", [this](Round& round) { return ask_health(round); })),
      routed_(ask_every(paces.routed, "routed_leader",
                        [this](Round& round) { return ask_routed_leaders(round); })) {
    ask_every(paces.routed, "brokers", [this](Round& round) { return ask_brokers(round); });
    ask_every(paces.query, "select_one", [this](Round& round) { return ask_query(round); });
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
    // The first view is complete with this answer, and must have the Router's Brokers.
    if (went.response && !was_asked_for_brokers_) co_await ask_brokers(round);
    if (went.response) slow_.node_answered();
    queries_.note_liveness(went.response.has_value());
    report("health", round, observe(std::move(went), parse_health), sinks_.healthy);
}

net::Task<void> RouterProbe::ask_brokers(Round& round) {
    auto went =
        co_await exchange(loop(), http_.client, http_.get(brokers_of_router_path, timeout()));
    was_asked_for_brokers_ = true;
    report("brokers", round, observe(std::move(went), parse_router_brokers), sinks_.brokers);
}

net::Task<void> RouterProbe::ask_query(Round& round) {
    auto went = co_await queries_.ask(engine_->request(http_, select_one_query, timeout()));
    report("select_one", round, observe(std::move(went), parse_select_one), sinks_.query);
}

/// Both questions wait for the leading Coordinator. So if the Router says that it reaches none,
/// neither is asked: it would close the gate for the questions that prove this.
net::Task<void> RouterProbe::ask_processes(Round& round) {
    if (reaches_coordinator_) {
        auto request = http_.get(cluster_path, timeout());
        request.max_body = cluster_limit;
        auto went = co_await slow_.ask(std::move(request));
        if (!went) co_return;
        report("cluster", round, observe(std::move(*went), parse_cluster_listing), sinks_.cluster);
    } else if (!has_management_proxy_) {
        auto went =
            co_await engine_->ask_system_table(slow_, http_, sys_processes_query, timeout());
        if (!went) co_return;
        report("cluster", round, observe(std::move(*went), parse_sys_processes), sinks_.cluster);
    }
}

net::Task<void> RouterProbe::ask_routed_leaders(Round& round) {
    for (const auto role : roles_) co_await ask_routed_leader(role, round);
    // The first role may have closed the gate for the other, so the other one is first next time.
    std::swap(roles_.front(), roles_.back());
    if (is_list_wanted_ && is_list_wanted_()) co_await ask_processes(round);
}

net::Task<void> RouterProbe::ask_routed_leader(Role role, Round& round) {
    auto went = co_await slow_.ask(http_.get(is_leader_path(role), timeout()));
    if (!went) co_return;
    auto seen = observe(std::move(*went), parse_routed_leader);
    if (role == Role::coordinator) {
        reaches_coordinator_ = seen.answer == true;
        has_management_proxy_ = seen.answer || seen.answer.error().http_status != 404;
    }
    report(routed_question(role), round, std::move(seen),
           sinks_.routed_leader[static_cast<std::size_t>(role)]);
}

}  // namespace druidwatch::probes::druid
