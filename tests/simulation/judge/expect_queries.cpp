#include "simulation/judge/expectations.hpp"
#include "simulation/judge/users.hpp"

namespace druidwatch::simulation {
namespace {

bool has_router_broken_broker(const Druid& druid) {
    return (druid.router().brokers & ~druid.those_that(Kind::broker, &Process::serves)).any();
}

void expect_of_brokers(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& druid = world.druid;
    const auto servers = world.all(Kind::broker);
    const bool needs_past = world.setup.discovery != Discovery::fixed;
    const auto serving = [&] { return count_if(druid.all(Kind::broker), &Process::serves); };
    const auto stopped = [servers] { return count_if(servers, &Server::is_stopped); };

    alerts.must(
        "broker NoneServing", 10s,
        {.about = servers, .needs_past = needs_past && world.setup.discovery != Discovery::dns},
        [=] { return stopped() == 2; });
    alerts.must("broker NoneServing", 30s,
                {.about = servers,
                 .witnesses = world.all(Kind::balancer) + world.all(Kind::router),
                 .needs_past = needs_past},
                [=] { return serving() == 0; });
    alerts.allow("broker NoneServing", Allowance::own_network, [&] {
        return all_of(druid.all(Kind::broker), [&](const Process& broker) {
            return !broker.serves() || world.is_out_of_sight(broker.server);
        });
    });
    alerts.allow("broker NoneServing", Allowance::no_past, [&, &past = alerts.past] {
        return all_of(druid.all(Kind::broker), [&](const Process& broker) {
            return !broker.serves() || ((!broker.is_announced || !router_answers(world)) &&
                                        past.may_not_know(broker.server));
        });
    });
    // Without a leader, nobody names the Brokers. Then a new agent has only the Router's answers.
    alerts.allow("broker NoneServing", Allowance::some_queries_fail, [&, &past = alerts.past] {
        return world.setup.discovery == Discovery::router && !past.has_seen_whole() &&
               !druid.election(Role::coordinator).leader() && has_router_broken_broker(druid);
    });

    // Without ZooKeeper, the agent waits 30 s for a new Broker in the place of the old one.
    alerts.must("broker NoRedundancy", world.setup.watches_zookeeper ? 30s : 1min,
                {.about = servers, .needs_past = needs_past, .is_warning_about_pods = true}, [=] {
                    return stopped() == 1 && serving() == 1 &&
                           std::ranges::count(servers, Defect::not_in_file, &Server::defect) == 0;
                });
    alerts.may("broker NoRedundancy", [=, &druid] {
        return serving() < 2 || !all_of(druid.all(Kind::broker), &Process::is_announced);
    });

    for (const auto& broker : druid.all(Kind::broker)) {
        const auto& server = broker.server;
        const Proof itself{
            .about = {&broker.server}, .needs_past = needs_past, .is_warning_about_pods = true};
        alerts.must("broker NotReady " + server.name, 70s, itself,
                    [&] { return server.has(Defect::never_ready); });
        alerts.may("broker NotReady " + server.name,
                   [&] { return server.works() && !broker.is_ready(); });
        alerts.must("broker QueryFails " + server.name, 30s, itself,
                    [&] { return broker.is_ready() && !broker.serves(); });
        alerts.must("broker ViewDiverges " + server.name, 150s,
                    {.about = {&broker.server},
                     .witnesses = world.all(Kind::master) + world.all(Kind::historical),
                     .needs_past = true,
                     .needs_blocking_request = true},
                    [&] { return server.has(Defect::missing_historical); });
        alerts.may("broker ViewDiverges " + server.name, [&] {
            return broker.historicals != druid.those_that(Kind::historical, &Process::is_announced);
        });
    }
}

void expect_of_balancer(Expectations& alerts) {
    const auto& world = alerts.world;
    auto& balancer = world.server("lb1");
    const auto brokers = world.all(Kind::broker);

    alerts.must("balancer Down lb1", 20s,
                {.about = {&balancer}, .witnesses = brokers, .needs_past = true},
                [&] { return !balancer.works(); });
    alerts.may("balancer Down lb1", [&] { return !balancer_answers(world); });
    alerts.allow("balancer Down lb1", Allowance::own_network,
                 [&] { return world.is_out_of_sight(balancer); });
    // If it stands still now and then, requests through it fail now and then, too.
    alerts.allow(
        "balancer RoutesToDead lb1", Allowance::event, [&] { return !balancer_answers(world); },
        1min);
    for (const auto& broker : world.druid.all(Kind::broker)) {
        const auto& server = broker.server;
        const Proof by_other{.about = {&broker.server},
                             .witnesses = {&balancer, brokers[1 - server.index]}};
        alerts.must("balancer RoutesToDead lb1", 45s, by_other,
                    [&] { return broker.is_in_rotation && !broker.is_ready(); });
        alerts.allow("balancer Down lb1", Allowance::some_queries_fail, [&] {
            return broker.is_in_rotation && !broker.serves() && server.defect != Defect::none;
        });
        alerts.must("balancer Skewed " + server.name, 11min, by_other,
                    [&] { return server.has(Defect::not_in_balancer); });
        alerts.allow(
            "balancer Skewed " + server.name, Allowance::event,
            [&] { return !broker.is_in_rotation; }, 15min);
    }
}

void expect_of_router(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& druid = world.druid;
    const auto& router = druid.router();
    const auto& server = router.server;
    const Proof by_brokers{
        .about = {&router.server}, .witnesses = world.all(Kind::broker), .needs_past = true};
    const auto fails_some = [&] { return has_router_broken_broker(druid); };

    alerts.must("router NoBrokerRoute r1", 40s, by_brokers,
                [&] { return server.has(Defect::failing_queries); });
    alerts.may("router NoBrokerRoute r1",
               [&, fails_some] { return !router_answers(world) || fails_some(); });
    alerts.must("router NoLeaderRoute r1", world.setup.session_timeout + 1min,
                {.witnesses = {&router.server}, .needs_past = true, .needs_blocking_request = true},
                [&] {
                    return any_of(druid.elections(), [](const Election& one) {
                        return !one.holder() || !one.holder()->leads();
                    });
                });
    if (world.setup.has_balancer) return;
    // Without a Broker, "broker NoneServing" is the one page for the queries.
    alerts.must("router NoneServing", 10s, by_brokers, [&] {
        return server.is_stopped() && any_of(druid.all(Kind::broker), &Process::serves);
    });
    alerts.may("router NoneServing", [&] { return !router_answers(world); });
    alerts.allow("router NoneServing", Allowance::own_network,
                 [&] { return world.is_out_of_sight(server); });
    alerts.allow("router NoneServing", Allowance::some_queries_fail, fails_some);
}

}  // namespace

void expect_of_queries(Expectations& alerts) {
    expect_of_brokers(alerts);
    expect_of_router(alerts);
    if (alerts.world.setup.has_balancer) expect_of_balancer(alerts);
}

}  // namespace druidwatch::simulation
