// Which alerts may tell of a fault that comes and goes. That somebody is paged is up to `Users`.

#include "simulation/judge/expectations.hpp"

namespace druidwatch::simulation {

namespace {

// After the repair, by docs/health.md.
constexpr milliseconds page_ends_within = 3min;
constexpr milliseconds warning_ends_within = 5min;

/// If most requests fail, the first ones in a row may raise any alert about the outage.
std::vector<std::string> alerts_about(const Losses::Service& service) {
    const auto& name = service.name;
    const auto& first = *service.servers.front();
    switch (first.kind) {
        case Kind::member:
            return {"zookeeper QuorumLost"};
        case Kind::database:
            return {"metadata NoPrimary", "metadata EndpointNotPrimary",
                    "metadata LeaderWithoutDatabase"};
        case Kind::broker:
            return {"broker NoneServing"};
        case Kind::router:
            return {"router NoneServing", "router NoBrokerRoute *"};
        case Kind::balancer:
            return {"balancer Down " + first.name};
        default:
            return {name + " NoLeader", name + " LeaderUnhealthy *",
                    name + " LeaderNotInitialized *", "master NoneServing",
                    "router NoLeaderRoute *"};
    }
}

void expect_of_service(Expectations& alerts, const Losses::Service& service) {
    const auto& past = alerts.past;
    const auto kind = service.servers.front()->kind;
    const auto fails_mostly = [&] { return past.is_recent(service.loss.mostly_at, 0s); };
    const auto has_filled_breaks = [&] {
        return service.loss.mean_of_last(20s) >= 0.9 &&
               all_of(service.servers, [&](const Server* its) {
                   return past.is_recent(past.losses().of(*its).often_at, 0s);
               });
    };
    for (const auto& alert : alerts_about(service)) {
        alerts.may(alert, fails_mostly, page_ends_within);
        alerts.allow(alert, Allowance::filled_breaks, has_filled_breaks, page_ends_within);
    }
    if (kind != Kind::router && kind != Kind::balancer) return;

    // If a warning can name the broken Broker, the proxy has minutes to stop using that Broker.
    const bool sees_brokers = alerts.world.setup.watches(Kind::broker);
    alerts.allow(
        alerts_about(service).front(), Allowance::half_fails,
        [&, sees_brokers] {
            const bool has_warning = sees_brokers && past.has_seen_whole();
            return service.loss.mean_of_last(has_warning ? 4min : 30s) >= 0.48 &&
                   std::abs(service.share_now() - 0.5) < 0.1;
        },
        page_ends_within);
    const auto fails_often = [&] { return past.is_recent(service.loss.often_at, 0s); };
    if (kind == Kind::balancer)
        alerts.may("balancer RoutesToDead *", fails_often, warning_ends_within);
    if (sees_brokers) return;
    // The agent can't tell the failures of the Brokers from those of a proxy.
    alerts.allow(
        "broker NoneServing", Allowance::unwatched_node,
        [=] { return fails_mostly() || has_filled_breaks(); }, page_ends_within);
    if (kind == Kind::router)
        alerts.allow("router FailsOften *", Allowance::unwatched_node, fails_often,
                     warning_ends_within);
}

void expect_of_server(Expectations& alerts, Server& server) {
    const auto& past = alerts.past;
    const auto& loss = past.losses().of(server);
    const auto alert = server.kind == Kind::balancer ? "balancer RoutesToDead " + server.name
                                                     : alert_about(server, "FailsOften");
    alerts.may(alert, [&] { return past.is_recent(loss.often_at, 0s); }, warning_ends_within);
    if (!alerts.world.setup.watches(server.kind)) return;
    alerts.must(alert, 6min, {.needs_past = true}, [&] {
        return server.has_partial_fault && past.is_recent(loss.often_at, 1min) &&
               loss.mean_of_last(1min) < 0.36;
    });
    if (server.kind != Kind::broker) return;
    for (const auto& name : {alert_about(server, "QueryFails"), std::string("broker NoRedundancy")})
        alerts.may(name, [&] { return server.percent >= 50 && server.percent < 100; });
}

}  // namespace

void expect_of_intermittent_faults(Expectations& alerts) {
    for (const auto& service : alerts.past.losses().services()) expect_of_service(alerts, service);
    for (auto* server : alerts.world.servers) {
        if (server->kind != Kind::api_server) expect_of_server(alerts, *server);
    }
}

}  // namespace druidwatch::simulation
