#include <fmt/format.h>

#include "simulation/judge/expectations.hpp"
#include "simulation/judge/users.hpp"

namespace druidwatch::simulation {
namespace {

bool has_broken_broker(const Druid& druid, const Process& router) {
    return (router.brokers & ~druid.those_that(Kind::broker, &Process::serves)).any();
}

bool does_any_router_answer(const World& world) {
    return any_of(world.druid.all(Kind::router),
                  [&](const Process& router) { return answers_queries(world, router.server); });
}

void expect_of_brokers(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& druid = world.druid;
    const auto servers = world.all(Kind::broker);
    const bool needs_nodes = world.setup.discovery != Discovery::fixed;
    const auto serving = [&] { return count_if(druid.all(Kind::broker), &Process::serves); };
    const auto stopped = [servers] { return count_if(servers, &Server::is_stopped); };

    alerts.must(
        "broker NoneServing", 10s,
        {.about = servers, .needs_nodes = needs_nodes && world.setup.discovery != Discovery::dns},
        [=] { return stopped() == std::ssize(servers); });
    alerts.must("broker NoneServing", 30s, {.about = servers, .needs_nodes = needs_nodes},
                [=, &world] { return serving() == 0 && !is_all_silent(world); });
    // If the file has no Brokers, this is the alert for queries that fail through all Routers.
    alerts.allow("broker NoneServing", Allowance::unwatched_node, [&] {
        return !world.setup.watches(Kind::broker) && world.setup.entry_point() == Kind::router &&
               all_of(druid.all(Kind::router), [&](const Process& router) {
                   return !answers_queries(world, router.server);
               });
    });
    alerts.allow("broker NoneServing", Allowance::own_network,
                 [&, &past = alerts.past,
                  proxies = world.watched(Kind::balancer) + world.watched(Kind::router)] {
                     const auto is_witness = [&](const Server* its) {
                         return its->is_sound() && !world.is_out_of_sight(*its) &&
                                !past.may_not_know(*its);
                     };
                     const bool do_all_serve = all_of(druid.all(Kind::broker), &Process::serves);
                     return !(do_all_serve && any_of(proxies, is_witness)) &&
                            all_of(druid.all(Kind::broker), [&](const Process& broker) {
                                return !broker.serves() || world.is_out_of_sight(broker.server);
                            });
                 });
    alerts.allow("broker NoneServing", Allowance::no_past, [&, &past = alerts.past] {
        return all_of(druid.all(Kind::broker), [&](const Process& broker) {
            return !broker.serves() || ((!broker.is_announced || !does_any_router_answer(world)) &&
                                        past.may_not_know(broker.server));
        });
    });
    // Without ZooKeeper, the agent waits 30 s for a new Broker in the place of the old one.
    alerts.must("broker NoRedundancy", world.setup.watches_zookeeper() ? 30s : 1min,
                {.about = servers, .needs_nodes = needs_nodes, .is_warning_about_pods = true}, [=] {
                    return stopped() == std::ssize(servers) - 1 && serving() == 1 &&
                           std::ranges::count(servers, Defect::not_in_file, &Server::defect) == 0;
                });
    alerts.may("broker NoRedundancy", [=, &druid] {
        return serving() < 2 || !all_of(druid.all(Kind::broker), &Process::is_announced);
    });

    for (const auto& broker : druid.all(Kind::broker)) {
        const auto& server = broker.server;
        const Proof itself{
            .about = {&broker.server}, .needs_nodes = needs_nodes, .is_warning_about_pods = true};
        alerts.must("broker NotReady " + server.name, 70s, itself,
                    [&] { return server.has(Defect::never_ready); });
        alerts.may("broker NotReady " + server.name,
                   [&] { return server.works() && !broker.is_ready(); });
        alerts.must("broker QueryFails " + server.name, 30s, itself,
                    [&] { return broker.is_ready() && !broker.serves(); });
        alerts.must("broker ViewDiverges " + server.name, 150s,
                    {.about = Servers{&broker.server} + world.all(Kind::master),
                     .witnesses = world.all(Kind::master) + world.all(Kind::historical),
                     .needs_past = true,
                     .needs_blocking_request = true},
                    [&] { return server.has(Defect::missing_historical); });
        alerts.may("broker ViewDiverges " + server.name, [&] {
            return broker.historicals != druid.those_that(Kind::historical, &Process::is_announced);
        });
    }
}

void expect_of_data_sources(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto brokers = world.all(Kind::broker);
    const auto historicals = world.all(Kind::historical);
    const bool is_named = world.setup.names_data_source;
    const auto have = [](Defect defect) {
        return [=](const Server* its) { return its->has(defect); };
    };
    const auto fails_data = [=, &world](const Server* its) {
        const auto& segments = world.druid.segments;
        const bool finds_none = (world.druid.process_of(*its).historicals & segments.hot()).none();
        return its->has(Defect::missing_tables) ||
               (is_named && (its->has(Defect::failing_data_servers) || finds_none ||
                             !its->cuts.empty() || !all_of(historicals, &Server::works)));
    };
    const auto is_useless = [=, &world](const Server* its) {
        return fails_data(its) || !answers_queries(world, *its);
    };
    const Proof by_all{.about = brokers, .witnesses = historicals, .needs_past = true};

    const auto lack_tables = [=] { return all_of(brokers, have(Defect::missing_tables)); };
    alerts.must("broker DataSourceDown", 75s + 3min, by_all, lack_tables);
    // If the Brokers had no segment meanwhile, the table is new, and Druid needs time to build it.
    alerts.must("broker DataSourceDown", 75s, by_all, [=, &world, is_new = false]() mutable {
        const auto has_no_segment = [](const Process& one) { return one.historicals.none(); };
        is_new = lack_tables() && (is_new || all_of(world.druid.all(Kind::broker), has_no_segment));
        return lack_tables() && !is_new;
    });
    alerts.must("broker DataSourceDown", world.setup.session_timeout + 110s, by_all,
                [=] { return all_of(brokers, have(Defect::failing_data_servers)); });
    alerts.may("broker DataSourceDown",
               [=] { return any_of(brokers, fails_data) && all_of(brokers, is_useless); });
    for (auto* broker : brokers) {
        const auto alert = "broker DataSourceFails " + broker->name;
        const Proof itself{.about = {broker},
                           .witnesses = historicals,
                           .needs_past = true,
                           .is_warning_about_pods = true};
        alerts.must(alert, 170s, itself, [=] { return broker->has(Defect::missing_tables); });
        alerts.must(alert, 200s, itself, [=] { return broker->has(Defect::failing_data_servers); });
        alerts.must(alert, 200s, itself, [=] { return broker->has(Defect::ignored_data_source); });
        alerts.may(alert, [=] { return fails_data(broker); });
    }
    for (auto* proxy : world.watched(Kind::balancer) + world.watched(Kind::router)) {
        const auto alert =
            fmt::format("{} DataSourceFails {}",
                        proxy->kind == Kind::router ? "router" : "balancer", proxy->name);
        alerts.must(alert, 200s,
                    {.about = Servers{proxy} + brokers, .witnesses = {proxy}, .needs_past = true},
                    [=] { return all_of(brokers, have(Defect::failing_data_servers)); });
        alerts.may(alert, [=] { return any_of(brokers, fails_data); });
    }
}

/// Whether a query over all segments fails at this Broker, for more than a busy Historical.
bool fails_wide_queries(const World& world, const Process& broker) {
    using enum Defect;
    const auto& its = broker.server;
    if (its.has(refused_by_task) || its.has(dropped_by_task)) return world.setup.has_supervisor;
    return any_of(world.druid.all(Kind::historical), [&](const Process& historical) {
        const auto& server = historical.server;
        return (broker.historicals & world.druid.segments.hot())[server.index] &&
               world.druid.segments.count_on(server.index) > 0 &&
               (!server.works() || server.defect == unreadable_files ||
                server.defect == failing_requests || its.cuts.contains(&server) ||
                its.has(failing_data_servers));
    });
}

void expect_of_samples(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& brokers = world.druid.all(Kind::broker);
    const auto servers = world.all(Kind::broker);
    const auto historicals = world.all(Kind::historical);
    const auto fails = [&](const Process& broker) {
        return broker.serves() && fails_wide_queries(world, broker);
    };
    const auto fails_always = [=](const Process& broker) {
        return fails(broker) && none_of(historicals, &Server::has_partial_fault);
    };
    alerts.must("broker DataQueriesFail", 2min,
                {.about = servers + historicals, .needs_past = true, .needs_current_brokers = true},
                [&, fails_always] { return all_of(brokers, fails_always); });
    alerts.may("broker DataQueriesFail", [&, fails] {
        return 2 * count_if(brokers, fails) > count_if(brokers, &Process::serves);
    });
    alerts.allow("broker DataQueriesFail", Allowance::own_network, [&, fails] {
        const auto is_seen_to_work = [&](const Process& one) {
            return one.serves() && !fails(one) && !one.server.is_cut_off_from_agent;
        };
        return count_if(brokers, fails) > count_if(brokers, is_seen_to_work);
    });
    for (const auto& broker : brokers) {
        const auto alert = "broker DataServersUnreachable " + broker.server.name;
        alerts.must(alert, 2min,
                    {.about = Servers{&broker.server} + historicals,
                     .needs_past = true,
                     .needs_current_brokers = true,
                     .is_warning_about_pods = true},
                    [&, fails_always] { return fails_always(broker); });
        alerts.may(alert, [&, fails] { return fails(broker); });
    }
    for (auto* server : historicals) {
        const Proof proof{
            .about = Servers{server} + servers, .witnesses = servers, .needs_past = true};
        const bool is_used = world.druid.segments.hot()[server->index];
        const auto unreadable = "historical SegmentsUnreadable " + server->name;
        const auto busy = "historical QueriesTimeOut " + server->name;
        alerts.must(unreadable, 2min, proof,
                    [=] { return is_used && server->has(Defect::unreadable_files); });
        alerts.may(unreadable, [=] { return server->defect == Defect::unreadable_files; });
        alerts.must(busy, 6min, proof,
                    [=] { return is_used && server->has(Defect::busy_threads); });
        // Without direct requests, a Historical that hangs looks like a busy one.
        alerts.allow(busy, Allowance::unwatched_node, [=, &world] {
            return !world.setup.watches(Kind::historical) && server->is_silent();
        });
    }
}

/// The faults that small queries on a kept connection do not show.
void expect_of_hidden_faults(Expectations& alerts) {
    using enum Defect;
    const auto& world = alerts.world;
    const auto brokers = world.all(Kind::broker);
    for (auto* server : world.servers) {
        if (!server->is_of_druid()) continue;
        const Proof itself{.about = {server}, .needs_past = true};
        alerts.must(alert_about(*server, "NewConnectionsFail"), 6min, itself,
                    [=] { return server->has(stuck_listener); });
        // The agent counts a query that times out as slow, so a busy or silent server may get this
        // alert, too. The alert ends 90 s after the second fast query.
        alerts.may(
            alert_about(*server, "NodeSlow"),
            [=] {
                return server->defect == slow_answers || server->has(busy_threads) ||
                       server->is_silent();
            },
            3min);
        if (server->kind != Kind::historical) continue;
        const Proof by_brokers{.about = Servers{server} + brokers, .needs_past = true};
        alerts.must(alert_about(*server, "QueriesTimeOut"), 6min, by_brokers,
                    [=] { return server->has(lost_large_answers); });
        alerts.must(alert_about(*server, "SegmentsUnreadable"), 6min, by_brokers, [=] {
            return server->has(damaged_old_segment) || server->has(damaged_sample);
        });
        alerts.must(alert_about(*server, "LookupMissing"), 6min, itself, [=, &world] {
            const auto others = without(world.all(Kind::historical), *server);
            return server->has(missing_lookup) && all_of(others, &Server::is_sound);
        });
    }
}

void expect_of_named_query(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& brokers = world.druid.all(Kind::broker);
    const auto historicals = world.all(Kind::historical);
    const auto have = [](Defect defect) {
        return [=](const Server* its) { return its->has(defect); };
    };
    const auto fails_always = [=, &world] {
        return world.druid.segments.are_spoiled ||
               any_of(historicals, have(Defect::no_merge_buffer));
    };
    const auto fails = [=, &world](const Process& broker) {
        using enum Defect;
        const auto& its = broker.server;
        return world.druid.segments.are_spoiled || !broker.serves() || its.has_partial_fault ||
               (broker.historicals & world.druid.segments.hot()).none() ||
               its.has(missing_column) || its.has(missing_tables) || its.has(ignored_data_source) ||
               fails_wide_queries(world, broker) ||
               std::ranges::count(historicals, no_merge_buffer, &Server::defect) > 0;
    };
    const auto servers = world.all(Kind::broker);
    const Proof proof{.about = servers, .witnesses = historicals, .needs_past = true};
    const auto* warning = "cluster NamedQueryFails fresh";
    const auto* page = "broker NamedQueryFails fresh";
    const bool is_critical = world.setup.named_query == NamedQuery::critical;
    // One interval of the query, and the time in which Druid drops a data server that has crashed.
    const auto within = world.setup.session_timeout + 2min;
    alerts.must(is_critical ? page : warning, within, proof, fails_always);
    alerts.must(warning, within + std::ssize(servers) * 1min, proof, [=] {
        return any_of(servers, have(Defect::missing_column)) &&
               !all_of(servers, have(Defect::missing_column));
    });
    alerts.must("agent NamedQueryRefused fresh", 3min, proof,
                [=] { return all_of(servers, have(Defect::forbidden_data)); });
    // A series of failures is over after six right answers.
    alerts.may(warning, [&, fails] { return any_of(brokers, fails); }, 2min);
    if (is_critical)
        alerts.may(
            page, [&, fails] { return 2 * count_if(brokers, fails) > std::ssize(brokers); }, 30s);
    alerts.may(
        "agent NamedQueryRefused fresh",
        [&, fails] {
            return all_of(brokers, [=](const Process& one) {
                return fails(one) || one.server.has(Defect::forbidden_data);
            });
        },
        5min);
}

void expect_of_announcements(Expectations& alerts) {
    const auto& world = alerts.world;
    for (auto* server : world.all(Kind::broker) + world.all(Kind::historical)) {
        const auto& process = world.druid.process_of(*server);
        alerts.must(alert_about(*server, "NotAnnounced"), 130s,
                    {.about = Servers{server} + world.all(Kind::member),
                     .needs_nodes = true,
                     .needs_quorum = true,
                     .is_warning_about_pods = true},
                    [&] { return process.is_ready() && !process.is_announced; });
    }
}

void expect_of_balancer(Expectations& alerts, Server& balancer) {
    const auto& world = alerts.world;
    const auto brokers = world.all(Kind::broker);
    const auto down = "balancer Down " + balancer.name;
    const auto routes_to_dead = "balancer RoutesToDead " + balancer.name;
    const auto fails = [&] { return !answers_queries(world, balancer); };
    // If no Broker serves, only the alert of the Brokers fires.
    const auto is_the_cause = [&] {
        return !balancer.works() && any_of(world.druid.all(Kind::broker), &Process::serves);
    };

    alerts.must(down, 20s, {.about = {&balancer}, .witnesses = brokers, .needs_past = true},
                [&, is_the_cause] {
                    return is_the_cause() &&
                           (world.setup.watches(Kind::broker) || balancer.is_stopped());
                });
    alerts.must(down, 30s, {.about = {&balancer}, .witnesses = brokers},
                [&, is_the_cause] { return is_the_cause() && !is_all_silent(world); });
    alerts.may(down, fails);
    alerts.allow(down, Allowance::own_network, [&] { return world.is_out_of_sight(balancer); });
    // If it stands still now and then, requests through it fail now and then, too.
    alerts.allow(routes_to_dead, Allowance::event, fails, 1min);
    for (const auto& broker : world.druid.all(Kind::broker)) {
        const auto& server = broker.server;
        const Proof by_others{.about = {&broker.server},
                              .witnesses = Servers{&balancer} + without(brokers, server),
                              .has_witness = brokers.size() > 1};
        alerts.must(routes_to_dead, 45s, by_others,
                    [&] { return broker.is_in_rotation && !broker.is_ready(); });
        alerts.must("balancer Skewed " + server.name, 11min, by_others,
                    [&] { return server.has(Defect::not_in_balancer); });
        alerts.allow(
            "balancer Skewed " + server.name, Allowance::event,
            [&] { return !broker.is_in_rotation; }, 15min);
    }
}

void expect_of_router(Expectations& alerts, const Process& router) {
    const auto& world = alerts.world;
    const auto& druid = world.druid;
    const auto& server = router.server;

    alerts.must(
        "router NoBrokerRoute " + server.name, 40s,
        {.about = {&router.server}, .witnesses = world.all(Kind::broker), .needs_past = true}, [&] {
            // If nothing shows that Brokers serve, "broker NoneServing" is the alert.
            return router.fails_queries() &&
                   (world.setup.watches(Kind::broker) || world.setup.watches(Kind::balancer) ||
                    does_any_router_answer(world));
        });
    alerts.may("router NoBrokerRoute " + server.name,
               [&] { return !answers_queries(world, server) || has_broken_broker(druid, router); });
    if (!world.setup.has_management_proxy) return;
    const auto lacks_leader = [&] {
        return any_of(druid.elections(),
                      [](const Election& one) { return !one.holder() || !one.holder()->leads(); });
    };
    alerts.must("router NoLeaderRoute " + server.name, world.setup.session_timeout + 1min,
                {.witnesses = {&router.server},
                 .steady = world.all(Kind::master) + world.all(Kind::overlord),
                 .needs_past = true,
                 .needs_blocking_request = true},
                lacks_leader);
}

void expect_of_routers(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& druid = world.druid;
    const auto servers = world.all(Kind::router);
    for (const auto& router : druid.all(Kind::router)) expect_of_router(alerts, router);
    if (world.setup.entry_point() != Kind::router) return;
    // Without a Broker, "broker NoneServing" is the one page for the queries.
    alerts.must("router NoneServing", 10s,
                {.about = servers, .witnesses = world.all(Kind::broker), .needs_nodes = true},
                [&, servers] {
                    return all_of(servers, &Server::is_stopped) &&
                           any_of(druid.all(Kind::broker), &Process::serves);
                });
    alerts.must("router NoneServing", 30s,
                {.about = servers,
                 .witnesses = world.all(Kind::broker),
                 .needs_nodes = world.setup.discovers()},
                [&, servers] {
                    return none_of(servers, &Server::works) && !is_all_silent(world) &&
                           any_of(druid.all(Kind::broker), &Process::serves);
                });
    alerts.may("router NoneServing", [&] { return !does_any_router_answer(world); });
    alerts.allow("router NoneServing", Allowance::own_network, [&, servers] {
        return all_of(servers, [&](const Server* its) {
            return world.is_out_of_sight(*its) || !answers_queries(world, *its);
        });
    });
}

}  // namespace

void expect_of_queries(Expectations& alerts) {
    expect_of_brokers(alerts);
    expect_of_data_sources(alerts);
    if (alerts.world.setup.has_sample_queries) expect_of_samples(alerts);
    if (alerts.world.setup.named_query != NamedQuery::none) expect_of_named_query(alerts);
    expect_of_hidden_faults(alerts);
    expect_of_announcements(alerts);
    if (alerts.world.setup.watches(Kind::router)) expect_of_routers(alerts);
    for (auto* balancer : alerts.world.watched(Kind::balancer))
        expect_of_balancer(alerts, *balancer);
}

}  // namespace druidwatch::simulation
