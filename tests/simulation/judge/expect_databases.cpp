#include "simulation/judge/expectations.hpp"

namespace druidwatch::simulation {
namespace {

void expect_of_database(Expectations& alerts, const Databases::Node& node) {
    const auto& world = alerts.world;
    const auto& databases = world.databases;
    const auto& server = node.server;
    const auto others = without(world.all(Kind::database), server);
    const auto named = [&](const char* alert) {
        return fmt::format("metadata {} {}", alert, server.name);
    };
    const Proof itself{.about = {&node.server}, .is_warning_about_pods = true};
    const Proof by_other{.about = {&node.server},
                         .witnesses = others,
                         .needs_past = true,
                         .has_witness = !others.empty(),
                         .is_warning_about_pods = true};

    alerts.must(named("NodeDown"), 20s, itself, [&] { return server.is_stopped(); });
    alerts.must(named("NodeDown"), 90s, by_other, [&] { return !server.works(); });
    for (const auto& alert : {named("NodeDown"), std::string("metadata NoFailoverCandidate")}) {
        alerts.allow(alert, Allowance::long_silence, [&, hidden = Duration()]() mutable {
            return hidden.of(world.setup.store == Store::mysql && world.is_out_of_sight(server),
                             world.now) >= 3min;
        });
    }

    const auto gets_nothing = [&] { return !node.is_writable && !node.streams; };
    alerts.must(named("ReplicationBroken"), 30s, itself,
                [&, gets_nothing] { return server.works() && gets_nothing(); });
    alerts.may(named("ReplicationBroken"), gets_nothing);
    for (const auto& [alert, limit] :
         {std::pair("ReplicationLag", 30s), std::pair("ReplicationLagSevere", 300s)}) {
        alerts.must(named(alert), limit + 40s, by_other,
                    [&] { return server.has(Defect::slow_replay); });
        alerts.may(named(alert), [&, limit] { return world.now - node.caught_up_at > limit; });
    }
    alerts.must(named("ForeignNode"), 20s, by_other,
                [&] { return server.has(Defect::other_data); });
    alerts.must(named("ErrantTransactions"), 20s, by_other,
                [&] { return server.has(Defect::own_transaction); });
    // A MySQL without a source and without Druid looks like a replica that somebody rebuilds.
    for (const auto* alert :
         {"ErrantTransactions", "ReplicationBroken", "ReplicationLag", "ReplicationLagSevere"}) {
        alerts.allow(named(alert), Allowance::no_past, [&, &past = alerts.past] {
            return world.setup.store == Store::mysql && !past.has_seen_whole() && node.leads() &&
                   count_if(databases.nodes(), &Databases::Node::leads) > 1;
        });
    }
    alerts.must(named("DruidOnStandby"), 40s, by_other, [&] {
        return server.works() && !node.is_writable && &databases.used_by_druid() == &node;
    });
    alerts.must(named("RetainedWalGrowing"), 70s, itself,
                [&] { return server.has(Defect::lost_slot); });
    alerts.must("metadata CommitsStalled", 20s, itself,
                [&] { return server.has(Defect::waiting_commits); });
    alerts.must("metadata WritesBlocked", 35s, itself, [&] { return node.write_waits_for > 0s; });
    alerts.must("metadata RightsMissing", 40s, itself,
                [&] { return server.has(Defect::revoked_rights); });
    alerts.must("metadata ConnectionLimitReached", 70s, itself,
                [&] { return server.has(Defect::connection_limit); });
    alerts.must(named("NewConnectionsFail"), 100s, {.about = {&node.server}, .needs_past = true},
                [&] { return server.has(Defect::stuck_listener); });
}

void expect_of_access(Expectations& alerts, Server& master) {
    const auto& world = alerts.world;
    const auto& databases = world.databases;
    const auto leads = [&] {
        return any_of(world.druid.elections(), [&](const Election& one) {
            return one.find(master) && one.find(master)->leads();
        });
    };
    alerts.must("metadata LeaderWithoutDatabase", 75s,
                {.about = {&master}, .needs_past = true, .needs_blocking_request = true},
                [&, leads] {
                    return leads() && !databases.admit(master) && databases.take_writes() &&
                           !databases.block_writes();
                });
    alerts.may("metadata LeaderWithoutDatabase",
               [&, leads] { return leads() && !databases.can_be_read_by(master); });
    // The page about a fault that comes and goes ends within 3 min (docs/health.md).
    alerts.may(
        "metadata LeaderWithoutDatabase",
        [&, leads] { return leads() && master.has_partial_fault && !databases.admit(master); },
        3min);
    const auto alert = alert_about(master, "StandbyWithoutDatabase");
    alerts.may(alert, [&] { return !databases.admit(master); }, 90s);
    // Sessions don't tell two processes on one host apart.
    if (world.setup.shares_machines && world.setup.has_separate_overlords()) return;
    alerts.must(alert, 4min,
                {.about = world.all(Kind::database) + Servers{&master},
                 .witnesses = without(world.all(master.kind), master) + world.all(Kind::database),
                 .needs_past = true},
                [&, leads] { return master.works() && !leads() && !databases.admit(master); });
}

}  // namespace

void expect_of_databases(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& databases = world.databases;
    const auto& nodes = databases.nodes();
    const auto servers = world.all(Kind::database);
    const auto primaries = [&] { return count_if(nodes, &Databases::Node::leads); };
    const auto all_reply = [servers] { return none_of(servers, &Server::is_silent); };
    const auto switchover = world.setup.store == Store::patroni ? 15s : 0s;

    alerts.must("metadata NoPrimary", 15s + switchover, {servers},
                [=] { return primaries() == 0 && all_reply(); });
    alerts.must("metadata NoPrimary", 90s, {servers}, [=] { return primaries() == 0; });
    alerts.must("metadata SplitBrain", 10s,
                {.about = servers, .needs_past = world.setup.store == Store::mysql},
                [=] { return primaries() > 1; });
    alerts.must("metadata ManagerStoreLost", 40s, {servers},
                [=, &databases] { return databases.is_store_lost && primaries() == 0; });

    // The agent learns Druid's address from a master.
    alerts.must(
        "metadata EndpointNotPrimary", 20s + switchover,
        {.about = servers, .needs_past = true, .has_witness = world.setup.watches(Kind::master)},
        [&] { return !databases.endpoint().leads() && !databases.endpoint().server.is_silent(); });
    alerts.may("metadata EndpointNotPrimary",
               [=, &databases] { return !databases.endpoint().leads() || primaries() > 1; });
    for (const auto* alert : {"metadata NoPrimary", "metadata EndpointNotPrimary"}) {
        alerts.allow(alert, Allowance::own_network, [&] {
            return none_of(nodes, [&](const auto& node) {
                return node.server.works() && (node.is_writable || node.streams) &&
                       !world.is_out_of_sight(node.server);
            });
        });
    }

    const auto can_be_promoted = [](const Databases::Node& node) {
        return node.streams && (node.server.is_sound() || node.server.has(Defect::keeps_druid) ||
                                node.server.has(Defect::stuck_listener));
    };
    const auto has_no_candidate = [&, can_be_promoted] { return none_of(nodes, can_be_promoted); };
    const auto is_slow = [](const Server* its) { return its->has(Defect::slow_replay); };
    alerts.must("metadata NoFailoverCandidate", 30s,
                {.about = servers, .is_warning_about_pods = true}, [=] {
                    return primaries() > 0 && has_no_candidate() && all_reply() &&
                           none_of(servers, is_slow);
                });
    alerts.may("metadata NoFailoverCandidate", [=, &databases] {
        return has_no_candidate() || databases.is_cut || databases.is_store_lost;
    });
    expect_failovers(alerts, "metadata", alerts.past.primaries(), servers);
    for (const auto& node : nodes) expect_of_database(alerts, node);
    for (auto* master : world.all(Kind::master) + world.all(Kind::overlord))
        expect_of_access(alerts, *master);
    alerts.must("agent VerdictUnknown", 5min + 20s,
                {.about = servers + world.all(Kind::master),
                 .witnesses = world.servers,
                 .needs_past = true},
                [&] { return world.agent.has_no_route_to_endpoint; });
}

}  // namespace druidwatch::simulation
