#include "simulation/faults.hpp"

#include <ranges>

#include <fmt/format.h>

namespace druidwatch::simulation {
namespace {

using State = Server::State;

std::string names_of(const Servers& servers) {
    return fmt::format("{}", fmt::join(servers | std::views::transform(&Server::name), ", "));
}

// Which servers a fault concerns.

Servers those_of(const World& world, auto is_wanted) {
    Servers found;
    std::ranges::copy_if(world.servers, std::back_inserter(found),
                         [&](const Server* one) { return is_wanted(*one); });
    return found;
}

Servers any_server(World& world) { return {world.random.one_of(world.servers)}; }
Servers every_server(World& world) { return world.servers; }
Servers any_process(World& world) {
    return {world.random.one_of(those_of(world, std::mem_fn(&Server::is_of_druid)))};
}
template <Kind Which>
Servers one(World& world) {
    return {world.random.one_of(world.all(Which))};
}
template <Kind Which>
Servers all(World& world) {
    return world.all(Which);
}
Servers any_tier(World& world) { return world.all(any_server(world).front()->kind); }
Servers all_masters(World& world) { return world.all(Kind::master) + world.all(Kind::overlord); }
/// It has a server of each tier, and the first leaders.
Servers first_machine(World& world) {
    return those_of(world, [](const Server& its) { return its.machine == "node1"; });
}

Servers any_machine(World& world) {
    const auto& machine = any_server(world).front()->machine;
    return those_of(world, [&](const Server& its) { return its.machine == machine; });
}

Servers majority(World& world) {
    auto members = world.all(Kind::member);
    while (2 * (members.size() - 1) > world.setup.members)
        std::erase(members, world.random.one_of(members));
    return members;
}

Servers first_member(World& world) { return {&world.server("zk1")}; }
Servers first_master(World& world) { return {&world.server("m1")}; }
Servers second_master(World& world) { return {&world.server("m2")}; }

// What happens to them.

Fault to_each(const Servers& servers, std::string_view what, auto begin, auto end) {
    return {.text = fmt::format("{}: {}", names_of(servers), what),
            .servers = servers,
            .begin =
                [=] {
                    for (auto* server : servers) begin(*server);
                },
            .end =
                [=] {
                    for (auto* server : servers) end(*server);
                }};
}

template <class T>
Fault with_value(const Servers& servers, std::string_view what, T Server::* field, T value) {
    return to_each(
        servers, what, [=](Server& its) { its.*field = value; },
        [=](Server& its) { its.*field = T{}; });
}

void restart(World& world, Server& server) {
    World::terminate(server);
    world.start(server);
}

Fault killed(World& world, const Servers& servers) {
    return to_each(servers, "killed", World::kill, std::bind_front(&World::start, &world));
}
Fault stopped(World& world, const Servers& servers) {
    return to_each(servers, "stopped", World::terminate, std::bind_front(&World::start, &world));
}
Fault frozen(World&, const Servers& servers) {
    return with_value(servers, "frozen", &Server::state, State::frozen);
}
Fault hanging(World&, const Servers& servers) {
    return with_value(servers, "hangs, and stays announced", &Server::state, State::hangs);
}
Fault isolated(World&, const Servers& servers) {
    return with_value(servers, "cut off from ZooKeeper or the API server", &Server::is_isolated,
                      true);
}

Fault hidden(World& world, const Servers& servers) {
    auto fault =
        with_value(servers, "cut off from the agent", &Server::is_cut_off_from_agent, true);
    if (servers == world.servers) fault.text = "the agent is cut off";
    return fault;
}

Fault cut_one_way(World&, const Servers& servers) {
    return to_each(
        servers, "gets no packets from ZooKeeper",
        [](Server& its) { its.is_isolated = its.is_cut_one_way = true; },
        [](Server& its) { its.is_isolated = its.is_cut_one_way = false; });
}

Fault without_power(World& world, const Servers& servers) {
    auto fault = to_each(
        servers, "the host loses its power", [](Server& its) { its.is_host_gone = true; },
        [&world](Server& its) {
            its.is_host_gone = false;
            World::kill(its);
            world.start(its);
        });
    fault.is_lost_host = servers.front()->kind != servers.back()->kind;
    return fault;
}

/// A new agent knows only what discovery tells it now.
Fault killed_before_agent_starts(World& world, const Servers& servers) {
    auto fault = killed(world, servers);
    fault.meanwhile = {{35s, [&world] { ++world.agent.restarts; }}};
    return fault;
}

Fault five_times(Fault fault, milliseconds length, milliseconds distance) {
    fault.text += fmt::format(" for {}, five times", human(length));
    fault.is_single = false;
    for (int i = 0; i < 5; ++i) {
        if (i > 0) fault.meanwhile.emplace_back(i * distance, fault.begin);
        fault.meanwhile.emplace_back(i * distance + length, fault.end);
    }
    fault.end = [] {};
    return fault;
}

Fault crashing(World& world, const Servers& servers) {
    return five_times(killed(world, servers), 1s, world.random.between(10s, 40s));
}

/// As a JVM with too little memory does.
Fault pausing(World& world, const Servers& servers) {
    const auto length = world.random.between(1s, 8s);
    return five_times(frozen(world, servers), length, world.random.between(10s, 40s));
}

/// With a fixed pause, and without `ok-to-stop`.
Fault restarted_in_turn(World& world, const Servers& servers) {
    Fault fault{.text = names_of(servers) + ": restarted in turn",
                .servers = servers,
                .begin = [] {},
                .end = [] {},
                .is_single = false};
    const auto pause = world.random.between(10s, 40s);
    for (auto* server : servers)
        fault.meanwhile.emplace_back(pause * server->index,
                                     [&world, server] { restart(world, *server); });
    return fault;
}

auto defect(Defect which, std::string_view what) {
    return [=](World&, const Servers& servers) {
        return with_value(servers, what, &Server::defect, which);
    };
}

/// A defect that comes and goes with a restart.
auto wrong_start(Defect which, std::string_view what) {
    return [=](World& world, const Servers& servers) {
        const auto restart_with = [&world](Defect with) {
            return [&world, with](Server& its) {
                restart(world, its);
                its.defect = with;
            };
        };
        return to_each(servers, what, restart_with(which), restart_with(Defect::none));
    };
}

auto happens(auto what, Servers (*choose)(World&)) {
    return [=](World& world) { return what(world, choose(world)); };
}

Fault both(Fault fault, const Fault& other) {
    fault.text += "; " + other.text;
    fault.servers = fault.servers + other.servers;
    fault.begin = [first = fault.begin, second = other.begin] { first(), second(); };
    fault.end = [first = fault.end, second = other.end] { first(), second(); };
    fault.is_single = false;
    return fault;
}

Fault with_flag(std::string text, Servers servers, bool& flag) {
    const auto turn = [&flag] { flag = !flag; };
    return {std::move(text), std::move(servers), turn, turn};
}

// Faults of the metadata store. Only at their beginning is it known which node is the primary.

auto database_defect(Databases::Node& (Databases::*node)(), Defect which, const std::string& text) {
    return [=](World& world) {
        auto fault = with_value(world.all(Kind::database), {}, &Server::defect, which);
        fault.text = text;
        fault.begin = [=, &world] { (world.databases.*node)().server.defect = which; };
        return fault;
    };
}

auto database_flag(bool Databases::* flag, const std::string& text) {
    return [=](World& world) {
        return with_flag(text, world.all(Kind::database), world.databases.*flag);
    };
}

Fault switchover(World& world) {
    return {"the databases change places", world.all(Kind::database),
            [&world] { world.databases.fail_over(); }, [] {}};
}

Fault failover(World& world) {
    return both(switchover(world), {"the old primary dies",
                                    {},
                                    [&world] { World::kill(world.databases.standby().server); },
                                    [&world] { world.start(world.databases.standby().server); }});
}

Fault switchover_without_druid(World& world) {
    return both(switchover(world), database_defect(&Databases::standby, Defect::keeps_druid,
                                                   "Druid stays on the old primary")(world));
}

Fault split_brain(World& world) {
    auto& databases = world.databases;
    return {"the standby is promoted beside the primary", world.all(Kind::database),
            [&databases] { databases.promote(databases.standby()); },
            [&databases] { databases.demote(databases.standby()); }};
}

// Faults of the masters.

/// Druid 33 does this six times of seven. It lasts until the false leader is restarted.
Fault two_leaders(World& world) {
    const auto outage = killed(world, majority(world));
    const auto masters = all_masters(world);
    auto fault =
        both(outage, with_value(masters, "have Curator 5.5", &Server::defect, Defect::old_curator));
    fault.meanwhile = {{world.setup.session_timeout + 2s, outage.end},
                       {2 * world.setup.session_timeout + 30s, [] {}}};
    fault.end = [&world, masters] {
        for (auto* master : masters) master->defect = Defect::none;
        for (const auto& election : world.druid.elections()) {
            for (const auto& master : election.masters()) {
                if (!election.is_candidate(master)) restart(world, master.server());
            }
        }
    };
    return fault;
}

/// The latch can be read, and keeps the entry of the old process.
Fault restart_while_disks_stall(World& world) {
    auto fault =
        defect(Defect::stalled_disk, "the disk stalls, and m1 restarts")(world, majority(world));
    fault.meanwhile = {{2s, [&world] { restart(world, world.server("m1")); }}};
    fault.is_single = false;
    return fault;
}

Fault slow_failover(World& world) {
    auto fault = killed(world, all_masters(world));
    fault.text += ", and the second ones return first";
    const auto start = [&world](std::size_t index) {
        return [&world, index] {
            for (auto* master : all_masters(world)) {
                if (master->index == index) world.start(*master);
            }
        };
    };
    fault.meanwhile = {{world.setup.session_timeout + 20s, start(1)},
                       {world.setup.session_timeout + 45s, start(0)}};
    fault.end = [] {};
    return fault;
}

Fault leaders_restart(World& world) {
    const auto restart_leaders = [&world] {
        for (const auto& election : world.druid.elections()) {
            if (const auto* leader = election.leader()) restart(world, leader->server());
        }
    };
    return five_times({"the leaders restart", all_masters(world), restart_leaders, [] {}}, 8s, 20s);
}

// Other faults.

Fault frozen_in_rotation(World& world, const Servers& brokers) {
    return both(frozen(world, brokers), with_value(brokers, "not checked by the load balancer",
                                                   &Server::defect, Defect::unchecked_by_balancer));
}

Fault removed_from_file(World& world, const Servers& brokers) {
    const auto edit = [&world, &broker = *brokers.front()](Defect to) {
        return [&world, &broker, to] {
            broker.defect = to;
            ++world.edition_of_file;
        };
    };
    auto fault =
        both(killed(world, brokers), {"a reload removes it", {}, [] {}, edit(Defect::none)});
    fault.meanwhile = {{15s, edit(Defect::not_in_file)}};
    return fault;
}

/// The new agent has no alert from before its start, which would go on without a proof.
Fault killed_while_no_agent_runs(World& world, const Servers& servers) {
    auto fault = both(killed_before_agent_starts(world, servers),
                      {"the agent stops", {}, [&world] { world.agent.runs = false; }, [] {}});
    fault.meanwhile.emplace_back(fault.meanwhile.front().first,
                                 [&world] { world.agent.runs = true; });
    return fault;
}

Fault no_workers(World& world) {
    return with_flag("all workers are gone", {}, world.druid.has_workers);
}

Fault unloaded_segments(World& world) {
    auto& count = world.druid.unloaded_segments;
    return {"new segments can't be loaded", {}, [&count] { count = 2; }, [&count] { count = 0; }};
}

Fault agent_starved(World& world) {
    return with_flag("the agent gets no CPU time", {}, world.agent.is_starved);
}

/// The agent keeps the last address of each name. So it needs a name server only after its start.
Fault no_name_server(World& world) {
    return both(with_flag("no name server answers", world.servers, world.agent.has_no_name_server),
                {"the agent restarts", {}, [&world] { ++world.agent.restarts; }, [] {}});
}

// Which clusters a fault is played with.

bool has_zookeeper(const Setup& setup) { return setup.has_zookeeper(); }
bool watches_zookeeper(const Setup& setup) { return setup.watches_zookeeper; }
bool allows_mntr(const Setup& setup) { return setup.watches_zookeeper && !setup.allows_only_srvr; }
bool has_both_roles(const Setup& setup) {
    return setup.watches_zookeeper && !setup.has_separate_overlords;
}
bool has_shared_hosts(const Setup& setup) {
    return allows_mntr(setup) && setup.members == 3 && setup.shares_machines &&
           !setup.is_on_kubernetes;
}
template <bool So>
bool has_balancer(const Setup& setup) {
    return setup.has_balancer == So;
}
template <Store Which>
bool has_store(const Setup& setup) {
    return setup.store == Which;
}
template <Store Which>
bool has_other_store(const Setup& setup) {
    return setup.store != Which;
}
template <Discovery Which>
bool discovers_by(const Setup& setup) {
    return setup.discovery == Which;
}
template <std::size_t Copies>
bool has_copies(const Setup& setup) {
    return setup.copies == Copies;
}
bool has_one_agent(const Setup& setup) { return !setup.has_second_agent; }

bool finds_entry_by_dns(const Setup& setup) {
    return setup.discovery == Discovery::dns && !setup.has_balancer && has_one_agent(setup);
}

Fault at(Time begins, milliseconds duration, Fault fault) {
    for (const auto& [after, action] : fault.meanwhile) duration = std::max(duration, after);
    fault.begins = begins;
    fault.ends = begins + duration;
    return fault;
}

const KindOfFault& draw_kind(World& world) {
    std::vector<const KindOfFault*> lots;
    for (const auto& kind : kinds_of_faults())
        lots.insert(lots.end(), kind.fits(world.setup) ? kind.weight : 0, &kind);
    return *world.random.one_of(lots);
}

/// Adds a fault, unless one of its servers is still concerned by another one.
void add_fault(std::vector<Fault>& faults, Time begins, World& world) {
    // From the end of a fault until the server is as before: it starts, joins, and is asked.
    constexpr milliseconds recovery = 20s;
    constexpr milliseconds usual_durations[] = {500ms, 2s, 5s, 12s, 25s, 45s, 90s};
    const auto duration = world.random.one_in(20) ? world.random.between(2min, 7min)
                                                  : world.random.one_of(usual_durations);
    auto fault = at(begins, duration, draw_kind(world).make(world));
    const auto collides = [&](const Fault& other) {
        return begins < other.ends + recovery &&
               (fault.text == other.text ||
                std::ranges::find_first_of(fault.servers, other.servers) != fault.servers.end());
    };
    if (none_of(faults, collides)) faults.push_back(std::move(fault));
}

Time after_calm(World& world) { return world.now + world.random.between(12s, 25s); }

}  // namespace

const std::vector<KindOfFault>& kinds_of_faults() {
    using enum Defect;
    constexpr auto primary = &Databases::primary;
    constexpr auto standby = &Databases::standby;
    static const std::vector<KindOfFault> kinds{
        // Of any server.
        {20, 1min, happens(killed, any_server)},
        {8, 1min, happens(stopped, any_server)},
        {14, 2min, happens(frozen, any_server)},
        {6, 2min, happens(without_power, any_server)},
        {8, 2min, happens(without_power, any_machine)},
        {0, 2min, happens(without_power, first_machine), has_shared_hosts},
        {3, 2min, happens(killed, any_tier)},
        {3, 2min, happens(frozen, any_tier)},
        {3, 2min, happens(without_power, any_tier)},
        {3, 0s, happens(crashing, any_server)},
        {3, 0s, happens(pausing, any_server)},
        {3, 0s, happens(restarted_in_turn, any_tier)},
        {8, 2min, happens(hanging, any_process)},
        {8, 2min, happens(isolated, any_process)},
        {2, 2min, happens(cut_one_way, any_process), has_zookeeper},
        // Of the agent.
        {10, 2min, happens(hidden, any_server)},
        {3, 2min, happens(hidden, any_machine)},
        {3, 2min, happens(hidden, any_tier)},
        {3, 1min, happens(hidden, every_server)},
        {0, 6min, happens(hidden, one<Kind::broker>), has_one_agent},
        {4, 1min, agent_starved},
        {2, 1min, no_name_server, has_one_agent},
        {2, 2min, happens(killed_before_agent_starts, any_tier)},
        {2, 1min, happens(removed_from_file, one<Kind::broker>), discovers_by<Discovery::fixed>},
        // Of ZooKeeper.
        {4, 1min, happens(isolated, one<Kind::member>), watches_zookeeper},
        {2, 1min, happens(killed, majority), has_zookeeper},
        {2, 1min, happens(frozen, majority), has_zookeeper},
        {3, 1min, happens(defect(stalled_disk, "the disk stalls"), majority), watches_zookeeper},
        {1, 90s, happens(defect(backlog, "requests wait"), one<Kind::member>), watches_zookeeper},
        {1, 1min, happens(defect(no_free_connection, "has no free connection"), one<Kind::member>),
         watches_zookeeper},
        {1, 90s, happens(defect(behind_leader, "falls behind its leader"), first_member),
         watches_zookeeper},
        {1, 1min,
         happens(wrong_start(standalone, "starts without its list of servers"), one<Kind::member>),
         watches_zookeeper},
        {1, 1min,
         happens(wrong_start(own_ensemble, "starts as an ensemble of its own"), one<Kind::member>),
         allows_mntr},
        // Of the metadata store.
        {3, 1min, failover},
        {3, 10s, switchover},
        {1, 1min, switchover_without_druid},
        {3, 1min, split_brain, has_other_store<Store::patroni>},
        {0, 2min, happens(without_power, all<Kind::database>)},
        {3, 2min, database_flag(&Databases::is_cut, "the databases are cut off from each other")},
        {1, 1min,
         database_flag(&Databases::is_endpoint_wrong, "Druid's address leads to the standby")},
        {2, 90s, database_flag(&Databases::is_store_lost, "Patroni loses its store"),
         has_store<Store::patroni>},
        {2, 1min, database_defect(standby, paused_patroni, "Patroni is paused"),
         has_store<Store::patroni>},
        {1, 6min, database_defect(standby, slow_replay, "the standby applies nothing")},
        {1, 1min,
         database_defect(standby, other_data, "the standby has the data of another database")},
        {1, 1min,
         database_defect(standby, own_transaction, "the replica has a transaction of its own"),
         has_store<Store::mysql>},
        {1, 1min, database_defect(primary, waiting_commits, "commits wait for a missing standby"),
         has_other_store<Store::mysql>},
        {1, 90s, database_defect(primary, lost_slot, "a replication slot is lost"),
         has_other_store<Store::mysql>},
        // Of the masters.
        {2, 0s, two_leaders, has_zookeeper},
        {1, 0s, slow_failover},
        {0, 90s, restart_while_disks_stall, watches_zookeeper},
        {1, 0s, leaders_restart, has_zookeeper},
        {2, 1min, happens(hanging, all_masters)},
        {1, 2min, happens(hanging, first_master), has_both_roles},
        {0, 2min, happens(killed_before_agent_starts, all_masters),
         discovers_by<Discovery::zookeeper>},
        {1, 2min, happens(defect(failing_work, "fails the leader's work"), all_masters)},
        {1, 3min,
         happens(defect(deleted_entry, "somebody deletes the entry in the latch"), all_masters),
         watches_zookeeper},
        {1, 1min, happens(defect(wrong_redirect, "redirects to itself"), all_masters)},
        {1, 3min, happens(defect(hanging_duties, "the duties hang"), all<Kind::master>)},
        {1, 3min, happens(defect(no_rules, "has not read the rules"), all<Kind::master>)},
        {1, 3min,
         happens(wrong_start(other_base_path, "starts with another base path"), second_master),
         has_both_roles},
        {1, 3min, no_workers},
        // Of the data.
        {2, 2min, happens(killed, one<Kind::historical>), has_copies<1>},
        {0, 3min, happens(hanging, one<Kind::historical>), has_copies<1>},
        {0, 19min, happens(stopped, one<Kind::historical>), has_copies<2>},
        {0, 22min, unloaded_segments},
        // Of the queries.
        {3, 1min, happens(hanging, all<Kind::broker>)},
        {0, 90s, happens(killed_before_agent_starts, all<Kind::broker>),
         discovers_by<Discovery::dns>},
        {1, 1min, happens(defect(failing_queries, "fails queries"), one<Kind::broker>)},
        {1, 1min, happens(defect(failing_queries, "fails queries"), all<Kind::broker>)},
        {1, 1min, happens(defect(failing_queries, "fails queries"), all<Kind::router>)},
        {1, 90s, happens(wrong_start(never_ready, "does not get ready"), one<Kind::broker>),
         discovers_by<Discovery::fixed>},
        {1, 3min, happens(defect(missing_historical, "does not see h1"), one<Kind::broker>)},
        {1, 1min, happens(frozen_in_rotation, one<Kind::broker>), has_balancer<true>},
        {0, 12min,
         happens(defect(not_in_balancer, "missing in the load balancer"), one<Kind::broker>),
         has_balancer<true>},
        {1, 1min, happens(killed, all<Kind::balancer>), has_balancer<true>},
        {1, 1min, happens(killed, all<Kind::router>), has_balancer<false>},
        {0, 90s, happens(killed_while_no_agent_runs, all<Kind::router>), finds_entry_by_dns},
    };
    return kinds;
}

std::vector<Fault> draw_faults(World& world) {
    std::vector<Fault> faults;
    auto begins = after_calm(world);
    for (auto count = 1 + world.random.below(4); count > 0; --count) {
        add_fault(faults, begins, world);
        begins += world.random.between(0s, 30s);
    }
    return faults;
}

std::vector<Fault> draw_half_hour(World& world) {
    std::vector<Fault> faults;
    for (auto begins = after_calm(world); begins < 30min;) {
        add_fault(faults, begins, world);
        begins += world.random.one_in(2) ? world.random.between(0s, 40s)
                                         : world.random.between(2min, 5min);
    }
    return faults;
}

Fault draw_alone(World& world, const KindOfFault& kind) {
    const auto begins = after_calm(world);
    return at(begins, kind.alerts_within, kind.make(world));
}

Fault draw_loss_of_spare(World& world) {
    const auto spares = those_of(world, [&](const Server& its) {
        return its.index == 1 && (its.kind != Kind::historical || world.setup.copies > 1) &&
               (its.kind != Kind::member || world.setup.watches_zookeeper);
    });
    return at(world.now + 12s, 1min, killed(world, {world.random.one_of(spares)}));
}

}  // namespace druidwatch::simulation
