#include "simulation/scenario/seeds.hpp"

#include "simulation/agent.hpp"
#include "simulation/scenario/faults.hpp"

namespace druidwatch::simulation {
namespace {

using Steps = std::vector<Step>;

/// The model moves in steps, so a finer time would change nothing.
milliseconds draw_time(Random& random, milliseconds least, milliseconds most) {
    return random.between(least, most) / step_length * step_length;
}

// The cluster and the file.

/// With `is_complete`, the cluster has the usual spares, and the file names all of Druid.
Setup draw_any_setup(Random& random, bool is_complete) {
    using enum Discovery;
    Setup given{.discovery = random.one_of(std::array{zookeeper, zookeeper, fixed, fixed, fixed,
                                                      coordinator, router, dns, kubernetes})};
    for (auto& count : given.counts) {
        if (!is_complete) count = random.one_of(std::array{1U, 2U, 2U, 3U});
    }
    given.counts[Kind::member] = random.one_of(std::array{3U, 3U, 3U, 5U, 1U, 2U});
    if (is_complete && given.counts[Kind::member] < 3) given.counts[Kind::member] = 3;
    if (given.discovery >= dns && random.one_in(2)) given.counts[Kind::member] = 0;
    given.counts[Kind::overlord] = random.one_in(4) ? given.counts[Kind::master] : 0;
    if (random.one_in(3)) given.counts[Kind::balancer] = 0;
    given.has_cold_tier = given.counts[Kind::historical] > 1 && random.one_in(6);

    auto setup = usual_beside(given);
    setup.counts = given.counts;
    setup.discovery = given.discovery;
    setup.has_cold_tier = given.has_cold_tier;
    setup.has_free_disks = random.one_in(3);
    setup.names_data_source = random.one_in(4);
    setup.has_supervisor = random.one_in(3);
    setup.allows_only_srvr = setup.has_zookeeper() && random.one_in(4);
    if (setup.has_zookeeper() && random.one_in(2)) setup.session_timeout = 6s;
    setup.store = random.one_of(std::array{Store::postgresql, Store::patroni, Store::mysql});
    setup.copies = 1 + random.below(setup.copies);
    setup.shares_machines = random.one_in(2);
    setup.has_second_agent = random.one_in(12);
    // Some files differ from the usual one in few keys. In others, each key is as likely as not.
    const std::size_t rarity = random.one_of(std::array{2U, 5U});
    for (const auto& one : kinds_of_servers) {
        if (one.kind == Kind::api_server || is_complete || setup.count(one.kind) == 0) continue;
        if (random.one_in(rarity)) setup.has_key[one.kind] ^= true;
    }
    setup.has_key[Kind::member] =
        !setup.has_zookeeper() || setup.discovery == zookeeper || random.one_in(2);
    return setup;
}

/// Draws until the agent accepts the file.
Setup draw_setup(Random& random, bool is_complete, bool (*fits)(const Setup&)) {
    for (;;) {
        const auto setup = draw_any_setup(random, is_complete);
        auto storage = servers_of(setup);
        // Only the Brokers tell which tiers they ignore.
        if (setup.has_cold_tier && !setup.watches(Kind::broker)) continue;
        if (fits(setup) && read_config(file_of(setup, pointers_to(storage), 0))) return setup;
    }
}

// Which servers a fault concerns. The world is that before the first fault.

using Choice = std::function<Words(World&)>;

Choice these(const char* word) {
    return [=](World&) { return Words{word}; };
}

const Server& draw_server(World& world, const char* group) {
    return *world.random.one_of(servers_named({group}, world));
}

Choice one_of(const char* group) {
    return [=](World& world) { return Words{draw_server(world, group).name}; };
}

Words any_tier(World& world) { return {std::string(about(draw_server(world, "all").kind).plural)}; }
Words any_machine(World& world) { return {draw_server(world, "all").machine}; }

Words names_of(const Servers& servers) {
    const auto names = servers | std::views::transform(&Server::name);
    return {names.begin(), names.end()};
}

Words majority(World& world) {
    auto members = world.all(Kind::member);
    while (2 * (members.size() - 1) > world.setup.count(Kind::member))
        std::erase(members, world.random.one_of(members));
    return names_of(members);
}

// What happens. The times count from the beginning of the fault, which lasts for `length`.

using Plot = std::function<Steps(World&, milliseconds length)>;

Plot happens(const char* verb, const Choice& choose = [](World&) { return Words(); }) {
    return [=](World& world, milliseconds length) {
        return Steps{{{0s}, verb, choose(world), length}};
    };
}

/// `next` may be about the same servers.
Plot followed_by(const Plot& plot, Step next, bool is_of_same_servers = false) {
    return [=](World& world, milliseconds length) {
        const auto begins = next.times.front();
        auto steps = plot(world, std::max(length, begins + next.lasts.value_or(0s)));
        steps.push_back(next);
        if (is_of_same_servers) {
            steps.back().words = steps.front().words;
            steps.back().lasts = *steps.front().lasts - begins;
        }
        return steps;
    };
}

Plot at_least(milliseconds shortest, const Plot& plot) {
    return
        [=](World& world, milliseconds length) { return plot(world, std::max(length, shortest)); };
}

/// Discovery tells the new agent only what runs now.
Plot before_agent_starts(const Plot& plot, milliseconds after = 35s) {
    return followed_by(plot, {{after}, "restart-agent"});
}

Plot five_times(const char* verb, const Choice& choose, milliseconds shortest,
                milliseconds longest) {
    return [=](World& world, milliseconds) {
        const auto every = draw_time(world.random, 10s, 40s);
        return Steps{{{0s, every, 2 * every, 3 * every, 4 * every},
                      verb,
                      choose(world),
                      draw_time(world.random, shortest, longest)}};
    };
}

/// The fault hits one of these shares of the requests.
Plot for_share(const std::vector<int>& percents, const Plot& plot) {
    return [=](World& world, milliseconds length) {
        auto steps = plot(world, length);
        steps.front().percent = world.random.one_of(percents);
        return steps;
    };
}

/// The fault comes every 15 to 25 s, for one of these shares of that time.
Plot in_turns(const std::vector<int>& percents, const Plot& plot) {
    return [=](World& world, milliseconds length) {
        auto steps = plot(world, length);
        auto& step = steps.front();
        step.every = draw_time(world.random, 15s, 25s);
        step.turn = step.every * world.random.one_of(percents) / 100 / step_length * step_length;
        return steps;
    };
}

/// With a fixed pause, and without `ok-to-stop`.
Steps restarted_in_turn(World& world, milliseconds) {
    const auto pause = draw_time(world.random, 10s, 40s);
    Steps steps;
    for (const auto* server : servers_named(any_tier(world), world))
        steps.push_back({{pause * server->index}, "restart", {server->name}});
    return steps;
}

/// Cuts each Broker from the first Historical.
Plot brokers_cut(const char* verb) {
    return [=](World& world, milliseconds length) {
        Steps steps;
        for (const auto* broker : world.all(Kind::broker))
            steps.push_back({{0s}, verb, {broker->name, "h1"}, length});
        return steps;
    };
}

/// Druid 33 does this six times of seven.
Steps two_leaders(World& world, milliseconds length) {
    const auto timeout = world.setup.session_timeout;
    return {{{0s}, "kill", majority(world), timeout + 2s},
            {{0s}, "use-old-curator", {"masters"}, std::max(length, 2 * timeout + 30s)}};
}

/// All masters die, and the second ones return first.
Steps slow_failover(World& world, milliseconds) {
    const auto timeout = world.setup.session_timeout;
    auto second = servers_named({"masters"}, world);
    std::erase_if(second, [](const Server* its) { return its->index != 1; });
    return {{{0s}, "kill", {"masters"}, timeout + 45s},
            {{timeout + 20s}, "start", names_of(second)}};
}

Steps batch_jobs(World& world, milliseconds) {
    const auto every = draw_time(world.random, 10s, 50s);
    return {{{0s, every, 2 * every}, "publish-batch"}};
}

Steps leaders_restart(World&, milliseconds) {
    return {{{0s, 20s, 40s, 60s, 80s}, "restart", {"leaders"}}};
}

// Which clusters a fault is played with.

bool always(const Setup&) { return true; }
bool has_zookeeper(const Setup& setup) { return setup.has_zookeeper(); }
bool watches_zookeeper(const Setup& setup) { return setup.watches_zookeeper(); }
bool watches_three_members(const Setup& setup) {
    return setup.watches_zookeeper() && setup.count(Kind::member) >= 3;
}
bool allows_mntr(const Setup& setup) {
    return watches_three_members(setup) && !setup.allows_only_srvr;
}
template <Kind Which>
bool has_spare(const Setup& setup) {
    return setup.count(Which) > 1;
}
bool has_both_roles(const Setup& setup) {
    return setup.watches_zookeeper() && !setup.has_separate_overlords() &&
           has_spare<Kind::master>(setup);
}
bool has_shared_hosts(const Setup& setup) {
    return allows_mntr(setup) && setup.count(Kind::member) == 3 && setup.shares_machines &&
           !setup.is_on_kubernetes;
}
template <Kind Which>
bool enters_by(const Setup& setup) {
    return setup.entry_point() == Which;
}
template <Store Which, bool Has = true>
bool has_standby_of(const Setup& setup) {
    return has_spare<Kind::database>(setup) && (setup.store == Which) == Has;
}
template <Discovery Which>
bool discovers_by(const Setup& setup) {
    return setup.discovery == Which;
}
bool lists_spare_broker(const Setup& setup) {
    return setup.discovery == Discovery::fixed && setup.lists(Kind::broker) &&
           has_spare<Kind::broker>(setup);
}
template <std::size_t Copies>
bool has_copies(const Setup& setup) {
    return setup.copies == Copies && !setup.has_free_disks && !setup.has_cold_tier;
}
bool discovers_all(const Setup& setup) {
    return setup.discovery == Discovery::zookeeper && !setup.lists(Kind::broker) &&
           !setup.lists(Kind::historical) && !setup.has_second_agent;
}
bool discovers_single_copies(const Setup& setup) {
    return discovers_all(setup) && has_copies<1>(setup);
}
bool has_cold_tier(const Setup& setup) { return setup.has_cold_tier && !setup.has_free_disks; }
bool has_supervisor(const Setup& setup) { return setup.has_supervisor; }
bool has_supervisor_and_name(const Setup& setup) {
    return setup.has_supervisor && setup.names_data_source;
}
bool names_data_source(const Setup& setup) { return setup.names_data_source; }
bool names_data_source_and_balancer(const Setup& setup) {
    return setup.names_data_source && enters_by<Kind::balancer>(setup);
}
bool watches_data_paths(const Setup& setup) {
    return setup.watches(Kind::broker) && setup.watches(Kind::historical);
}
bool watches_announcements(const Setup& setup) {
    return setup.watches_zookeeper() && watches_data_paths(setup);
}
bool has_one_agent(const Setup& setup) { return !setup.has_second_agent; }
bool finds_entry_by_dns(const Setup& setup) {
    return setup.discovery == Discovery::dns && enters_by<Kind::router>(setup) &&
           has_one_agent(setup);
}

struct KindOfFault {
    std::size_t weight;          ///< how often it is drawn; 0: it is only played alone
    milliseconds alerts_within;  ///< it lasts so long when it is played alone
    Plot plot;
    bool (*fits)(const Setup&) = always;
    void (*extend_file)(Setup&) = [](Setup&) {};  ///< when it is played alone
};

template <NamedQuery Severity>
void add_query(Setup& setup) {
    setup.named_query = Severity;
}

template <bool IsCritical>
void add_max_lag(Setup& setup) {
    setup.max_lag = 1min;
    setup.has_critical_limits = IsCritical;
}

const std::vector<KindOfFault>& kinds_of_faults() {
    constexpr auto has_standby = has_spare<Kind::database>;
    static const Step switch_over{{0s}, "switch-over-to", {"standby"}};
    static const auto any_server = one_of("all");
    static const auto member = one_of("members");
    static const auto broker = one_of("brokers");
    static const auto masters = these("masters");
    static const std::vector<KindOfFault> kinds{
        // Of any server.
        {20, 1min, happens("kill", any_server)},
        {8, 1min, happens("stop", any_server)},
        {14, 2min, happens("freeze", any_server)},
        {6, 2min, happens("lose-host", any_server)},
        {8, 2min, happens("lose-host", any_machine)},
        {0, 2min, happens("lose-host", these("node1")), has_shared_hosts},
        {3, 2min, happens("kill", any_tier)},
        {3, 2min, happens("freeze", any_tier)},
        {3, 2min, happens("lose-host", any_tier)},
        {6, 2min, at_least(100s, happens("lose-host", any_tier))},  // a silence pages late
        {3, 0s, five_times("kill", any_server, 1s, 1s)},
        {3, 0s, five_times("freeze", any_server, 1s, 8s)},  // as a JVM with too little memory
        {3, 0s, restarted_in_turn},
        {8, 2min, happens("hang", one_of("druid"))},
        {8, 2min, happens("isolate", one_of("druid"))},
        {2, 2min, happens("isolate-one-way", one_of("druid")), has_zookeeper},
        // Of the agent.
        {10, 2min, happens("hide", any_server)},
        {3, 2min, happens("hide", any_machine)},
        {3, 2min, happens("hide", any_tier)},
        {3, 1min, happens("hide", these("all"))},
        {0, 6min, happens("hide", broker), has_one_agent},
        {4, 1min, happens("starve-agent")},
        // The agent keeps the last address of each name. So it needs a name server only at a start.
        {2, 1min, followed_by(happens("lose-name-server"), {{0s}, "restart-agent"}), has_one_agent},
        {2, 2min, before_agent_starts(happens("kill", any_tier))},
        {2, 1min, followed_by(happens("kill", broker), {{15s}, "remove-from-file"}, true),
         lists_spare_broker},
        // Of ZooKeeper.
        {4, 1min, happens("isolate", member), watches_three_members},
        {2, 1min, happens("kill", majority), has_zookeeper},
        {2, 1min, happens("freeze", majority), has_zookeeper},
        {3, 1min, happens("stall-disk", majority), watches_zookeeper},
        {1, 90s, happens("queue-requests", member), watches_zookeeper},
        {1, 1min, happens("use-up-connections", member), watches_three_members},
        {1, 90s, happens("fall-behind", these("zk1")), watches_three_members},
        {1, 1min, happens("start-standalone", member), watches_three_members},
        {1, 1min, happens("start-own-ensemble", member), allows_mntr},
        // Of the metadata store.
        {3, 1min, followed_by(happens("kill", these("primary")), switch_over), has_standby},
        {3, 0s, [](World&, milliseconds) { return Steps{switch_over}; }, has_standby},
        {1, 1min, followed_by(happens("keep-druid", these("primary")), switch_over), has_standby},
        {3, 1min, happens("promote", these("standby")), has_standby_of<Store::patroni, false>},
        {0, 2min, happens("lose-host", these("databases"))},
        {3, 2min, happens("cut-replication"), has_standby},
        {1, 1min, happens("misdirect-druid"), has_standby},
        {2, 90s, happens("lose-patroni-store"), has_standby_of<Store::patroni>},
        {2, 1min, happens("pause-patroni", these("standby")), has_standby_of<Store::patroni>},
        {1, 6min, happens("stop-replay", these("standby")), has_standby},
        {1, 1min, happens("replace-data", these("standby")), has_standby},
        {1, 1min, happens("write-to-replica", these("standby")), has_standby_of<Store::mysql>},
        {1, 1min, happens("stall-commits", these("primary")), has_standby_of<Store::mysql, false>},
        {1, 90s, happens("lose-slot", these("primary")), has_standby_of<Store::mysql, false>},
        // Of the masters.
        {2, 0s, two_leaders, has_zookeeper},
        {1, 0s, slow_failover, has_spare<Kind::master>},
        // The latch can be read, and keeps the entry of the old process.
        {0, 90s, followed_by(happens("stall-disk", majority), {{2s}, "restart", {"m1"}}),
         watches_zookeeper},
        {1, 0s, leaders_restart, has_zookeeper},
        {2, 1min, happens("hang", masters)},
        {1, 2min, happens("hang", these("m1")), has_both_roles},
        {0, 2min, before_agent_starts(happens("kill", masters)),
         discovers_by<Discovery::zookeeper>},
        {1, 2min, happens("fail-work", masters)},
        {1, 3min, happens("delete-latch-entry", masters), watches_zookeeper},
        {1, 1min, happens("redirect-to-self", masters)},
        {1, 3min, happens("hang-duties", these("coordinators"))},
        {1, 3min, happens("lose-rules", these("coordinators"))},
        {1, 3min, happens("start-other-base-path", these("m2")), has_both_roles},
        {1, 3min, happens("lose-workers")},
        // Of ingestion.
        {2, 6min, happens("disable-workers")},
        {2, 5min, happens("freeze-kafka"), has_supervisor},
        {2, 5min, happens("pause-task"), has_supervisor_and_name},
        {2, 5min, happens("idle-producer"), has_supervisor},
        {1, 5min, happens("suspend"), has_supervisor},
        {1, 2min, happens("terminate"), has_supervisor},
        {1, 3min, happens("start-without-extension", these("masters")), has_supervisor},
        // Of the data.
        {2, 2min, happens("kill", one_of("historicals")), has_copies<1>},
        {0, 3min, happens("hang", one_of("historicals")), has_copies<1>},
        {0, 19min, happens("stop", one_of("historicals")), has_copies<2>},
        {0, 22min, happens("add-unloadable-segments")},
        {1, 2min, happens("stop", these("h1")), has_cold_tier},
        {4, 22min, at_least(2min, happens("stream"))},
        {4, 0s, batch_jobs},
        // Of the queries.
        {1, 3min, happens("lose-tables", broker)},
        {1, 2min, happens("lose-tables", these("brokers"))},
        {1, 4min, happens("fail-data-servers", broker), names_data_source},
        {1, 4min, happens("fail-data-servers", these("brokers")), names_data_source_and_balancer},
        {3, 1min, happens("hang", these("brokers"))},
        {0, 90s, before_agent_starts(happens("kill", these("brokers"))),
         discovers_by<Discovery::dns>},
        {1, 1min, happens("fail-queries", broker)},
        {1, 1min, happens("fail-queries", these("brokers"))},
        {1, 1min, happens("fail-queries", these("routers"))},
        {1, 7min, happens("start-never-ready", broker), discovers_by<Discovery::fixed>},
        {1, 3min, happens("miss-historical", broker)},
        {1, 1min, followed_by(happens("freeze", broker), {{0s}, "skip-balancer-checks"}, true),
         enters_by<Kind::balancer>},
        {0, 12min, happens("leave-out-of-balancer", broker), enters_by<Kind::balancer>},
        {1, 1min, happens("kill", these("load_balancers")), enters_by<Kind::balancer>},
        {1, 1min, happens("kill", these("routers")), enters_by<Kind::router>},
        // The new agent has no alert from before its start, which would go on without a proof.
        {0, 90s, followed_by(happens("kill", these("routers")), {{0s}, "stop-agent", {}, 35s}),
         finds_entry_by_dns},

        // A node of each kind that fails often.
        {0, 8min, in_turns({25}, happens("freeze", these("zk1"))), watches_three_members},
        {0, 8min, in_turns({10}, happens("kill", these("primary")))},
        {0, 8min, for_share({30}, happens("fail-requests", these("m1")))},
        {0, 8min, for_share({30}, happens("fail-requests", these("h1")))},
        {0, 8min, for_share({30}, happens("fail-queries", broker))},
        {0, 8min, for_share({30}, happens("fail-requests", these("r1")))},
        // Of the way to the data.
        {2, 3min, happens("truncate-files", these("h1")), watches_data_paths},
        {1, 7min, happens("use-up-threads", these("h1")), watches_data_paths},
        {1, 3min, brokers_cut("refuse-between"), watches_data_paths},
        {1, 3min, brokers_cut("drop-between"), watches_data_paths},
        {0, 4min, happens("isolate", broker), watches_announcements},
        {0, 4min, happens("isolate", one_of("historicals")), watches_announcements},
        // Of servers that answer, and don't write.
        {2, 2min, happens("lock-tables", these("primary"))},
        {1, 2min, happens("stall-disk", these("primary"))},
        {1, 2min, happens("revoke-rights", these("primary")), has_standby_of<Store::mysql, false>},
        {2, 2min, happens("change-password", these("primary"))},
        {1, 2min, happens("limit-connections", these("primary"))},
        {1, 2min, happens("stop-listener", these("primary"))},
        {2, 2min, happens("lose-database", one_of("masters"))},
        {0, 5min, happens("lose-database", these("m2")), has_both_roles},
        {2, 2min, happens("stall-disk", member), allows_mntr},
        {1, 2min, happens("slow-disk", these("members")), allows_mntr},
        {1, 1min, happens("stop-requests", these("members")), allows_mntr},
        {1, 2min, happens("lose-znodes", these("zk1")), allows_mntr},
        {1, 2min, happens("stop-listener", member), watches_three_members},
        {0, 6min, happens("hide-endpoint"), has_one_agent},
        // New data does not arrive.
        {0, 7min, happens("cut-worker")},
        {0, 7min, happens("ignore-tasks")},
        {0, 7min, happens("fill-workers")},
        {0, 7min, happens("fail-publishing"), has_supervisor},
        {0, 5min, happens("crash-tasks"), has_supervisor},
        {0, 7min, happens("spoil-rows"), has_supervisor},
        {0, 5min, happens("hide-kafka"), has_supervisor},
        {0, 5min, happens("read-slowly"), has_supervisor, add_max_lag<false>},
        {0, 5min, happens("read-slowly"), has_supervisor, add_max_lag<true>},
        {0, 7min, happens("hang-tasks")},
        {0, 7min, happens("run-backfills")},
        {0, 6min, followed_by(happens("hang-loads", these("h1")), {{0s}, "publish-batch"})},
        {0, 6min, happens("fail-tasks")},
        // Rows are missing, and Druid misses nothing.
        {0, 3min, happens("empty-database")},
        {0, 5min, happens("add-drop-rule")},
        {0, 2min, happens("set-clock-back", these("m1"))},
        // Only the operator's query fails.
        {0, 4min, happens("spoil-data"), always, add_query<NamedQuery::critical>},
        {0, 4min, happens("use-up-buffers", these("h1")), always, add_query<NamedQuery::warning>},
        {0, 5min, happens("miss-column", broker), always, add_query<NamedQuery::critical>},
        {0, 4min, happens("forbid-data", these("brokers")), always,
         add_query<NamedQuery::critical>},
        // Only the agent's memory has the node.
        {0, 3min, before_agent_starts(happens("kill", these("h1")), 3s), discovers_single_copies},
        {0, 3min, followed_by(happens("stop", these("h1")), {{0s}, "stop-agent", {}, 40s}),
         discovers_single_copies},
        {0, 3min, before_agent_starts(happens("lose-host", broker), 50s), discovers_all},
        {0, 150s, followed_by(happens("kill", masters), {{35s}, "restart-agent-anew"}),
         discovers_all},
    };
    return kinds;
}

/// Faults that hit only some requests, or come in turns. They last for minutes, so only some seeds
/// have one. The shares are not near the limits of docs/health.md, where two results are right.
const std::vector<KindOfFault>& kinds_of_partial_faults() {
    static const std::vector light{1, 20, 30};
    static const std::vector heavy{65, 80, 90};
    static const std::vector<KindOfFault> kinds{
        {3, 7min, for_share(light, happens("fail-requests", one_of("druid")))},
        {2, 7min, for_share(light, happens("fail-queries", these("brokers")))},
        {1, 7min, for_share(light, happens("fail-requests", these("lb1"))),
         enters_by<Kind::balancer>},
        {2, 7min, in_turns({30}, happens("freeze", one_of("all")))},
        {2, 3min, for_share(heavy, happens("fail-requests", one_of("druid")))},
        {2, 3min, for_share(heavy, happens("fail-requests", these("brokers")))},
        {2, 3min, for_share(heavy, happens("fail-queries", these("brokers")))},
        {2, 3min, for_share(heavy, happens("fail-requests", these("leaders")))},
        {1, 3min, for_share(heavy, happens("fail-queries", these("routers")))},
        {1, 3min, for_share(heavy, happens("fail-requests", these("lb1"))),
         enters_by<Kind::balancer>},
        {4, 3min, in_turns({65, 80}, happens("freeze", any_tier))},
        {2, 3min, in_turns({10}, happens("kill", one_of("all")))},
        {1, 3min, in_turns({75}, happens("cut-replication")), has_spare<Kind::database>},
        {1, 3min, happens("slow", one_of("druid"))},
    };
    return kinds;
}

/// Puts faults into a scenario, so that no two of them concern one server at the same time.
class Planner {
  public:
    Planner(Scenario& scenario, Random& random)
        : scenario_(scenario), random_(random), world_(scenario.setup, random) {}

    void add_alone(const KindOfFault& kind) {
        add(after_calm(), kind.plot(world_, kind.alerts_within));
    }

    /// One to four faults, one soon after the other. The agent may reload, restart, or start for
    /// the first time meanwhile.
    void add_some() {
        auto begins = after_calm();
        for (auto count = 1 + random_.below(4); count > 0; --count) {
            add_any(begins);
            begins += draw_time(random_, 0s, 30s);
        }
        const auto at =
            draw_time(random_, 0s, std::ranges::max(busy_until_ | std::views::values) - recovery);
        if (random_.one_in(4)) {
            insert({{at}, "reload"});
        } else if (random_.one_in(6)) {
            insert({{at}, "restart-agent"});
        } else if (random_.one_in(5)) {
            scenario_.play.agent_starts = at;
        }
        scenario_.play.is_replayed = random_.one_in(50);
    }

    /// The agent may reload meanwhile.
    void add_partial() {
        add_alone(draw_kind(kinds_of_partial_faults()));
        if (random_.one_in(4)) insert({{draw_time(random_, 0s, 3min)}, "reload"});
    }

    /// Some faults come alone, some while another still lasts.
    void add_half_hour() {
        for (auto begins = after_calm(); begins < 30min;) {
            add_any(begins);
            begins +=
                random_.one_in(2) ? draw_time(random_, 0s, 40s) : draw_time(random_, 2min, 5min);
        }
        insert({{55min}, "status"});  // so that the alerts about failovers end
    }

    /// A process that the cluster can do without may die just before. Beside `roll`, it may fail in
    /// other ways, too, and at any time.
    void add_rolling_restart(bool uses_roll) {
        const auto& setup = world_.setup;
        auto servers = world_.servers;
        // A restart of the primary is a switchover, which the operator must ask for.
        std::erase_if(servers, [&](const Server* its) {
            return its->kind > Kind::historical || its->name == "db1" || !setup.watches(its->kind);
        });
        for (std::size_t i = 1; i < servers.size(); ++i)
            std::swap(servers[i], servers[random_.below(i + 1)]);
        const auto spare = std::ranges::find_if(servers, [&](const Server* its) {
            return its->index == 1 && (its->kind != Kind::historical || setup.copies > 1);
        });
        if (!uses_roll) {
            if (random_.one_in(2)) insert({{12s}, "kill", {(*spare)->name}, 1min});
            return insert({{15s}, "rolling-restart", names_of(servers)});
        }
        if (!random_.one_in(4))
            insert({{draw_time(random_, 12s, 3min)},
                    random_.one_of(std::array{"kill", "stop", "freeze"}),
                    {(*spare)->name},
                    draw_time(random_, 20s, 90s)});
        insert({{45s}, "roll", names_of(servers)});  // discovery has found all nodes
    }

    /// A server with a spare stops in a maintenance window, and may outlast the window. Another
    /// fault, or a restart of the agent, may come meanwhile.
    void add_planned_work() {
        const auto& setup = world_.setup;
        auto servers = world_.servers;
        std::erase_if(servers, [&](const Server* its) {
            return its->kind > Kind::historical || its->name == "db1" ||
                   !setup.watches(its->kind) || setup.count(its->kind) == 1 ||
                   (its->kind == Kind::historical && (setup.copies == 1 || setup.has_supervisor));
        });
        const Words names{random_.one_of(servers)->name};
        const auto begins = after_calm() + 30s;  // discovery has found all nodes
        const auto length = draw_time(random_, 20s, 3min);
        insert({{begins}, "maintenance", names, length + draw_time(random_, 0s, 3min)});
        add(begins + 2s, {{{0s}, random_.one_in(3) ? "kill" : "stop", names, length}});
        const auto meanwhile = begins + draw_time(random_, 3s, length);
        if (!random_.one_in(3)) add_any(meanwhile);
        if (random_.one_in(5))
            insert({{meanwhile}, random_.one_in(2) ? "reload" : "restart-agent"});
        if (random_.one_in(3)) insert({{begins + draw_time(random_, 3s, length)}, "restart-agent"});
    }

  private:
    /// From the end of a fault until the server is as before: it starts, joins, and is asked.
    static constexpr milliseconds recovery = 20s;

    milliseconds after_calm() { return draw_time(random_, 12s, 25s); }

    void add_any(milliseconds begins) {
        constexpr milliseconds usual_lengths[] = {500ms, 2s, 5s, 12s, 25s, 45s, 90s};
        const auto length =
            random_.one_in(20) ? draw_time(random_, 2min, 7min) : random_.one_of(usual_lengths);
        add(begins, draw_kind(kinds_of_faults()).plot(world_, length));
    }

    const KindOfFault& draw_kind(const std::vector<KindOfFault>& kinds) {
        std::vector<const KindOfFault*> lots;
        for (const auto& kind : kinds)
            lots.insert(lots.end(), kind.fits(world_.setup) ? kind.weight : 0, &kind);
        return *random_.one_of(lots);
    }

    /// The names of the servers that the step may concern, or else its verb.
    Words subjects_of(const Step& step) const {
        static const std::map<std::string, std::string> groups{
            {"primary", "databases"},         {"standby", "databases"},
            {"leaders", "masters"},           {"cut-replication", "databases"},
            {"misdirect-druid", "databases"}, {"lose-patroni-store", "databases"},
            {"hide-endpoint", "databases"},   {"lose-name-server", "all"}};
        const auto& first = step.words.empty() ? step.verb : step.words.front();
        if (groups.contains(first)) return names_of(servers_named({groups.at(first)}, world_));
        return step.words.empty() ? Words{step.verb} : names_of(servers_named(step.words, world_));
    }

    void add(milliseconds begins, Steps steps) {
        Words subjects;
        milliseconds ends = begins;
        for (auto& step : steps) {
            for (auto& time : step.times) time += begins;
            ends = std::max(ends, step.times.back() + step.lasts.value_or(0s));
            std::ranges::copy(subjects_of(step), std::back_inserter(subjects));
        }
        if (any_of(subjects, [&](const std::string& one) { return begins < busy_until_[one]; }))
            return;
        for (const auto& one : subjects) busy_until_[one] = ends + recovery;
        for (const auto& step : steps) insert(step);
    }

    /// Keeps the steps in the order of their times.
    void insert(const Step& step) {
        auto& steps = scenario_.steps;
        const auto begins = [](const Step& one) { return one.times.front(); };
        steps.insert(std::ranges::upper_bound(steps, begins(step), {}, begins), step);
    }

    Scenario& scenario_;
    Random& random_;
    World world_;
    std::map<std::string, milliseconds> busy_until_;
};

}  // namespace

Scenario draw_scenario(std::uint64_t seed) {
    Random random(~seed);  // the timing has the seed itself
    const auto number = seed % seeds_of_a_round;
    const auto* alone = number < kinds_of_faults().size() ? &kinds_of_faults()[number] : nullptr;
    const bool is_rolling_restart = !alone && random.one_in(25);
    const bool is_planned = !alone && seed % 12 == 6;
    Scenario scenario{
        draw_setup(random, alone || is_rolling_restart || is_planned, alone ? alone->fits : always),
        {.timing = seed}};
    Planner planner(scenario, random);
    if (alone) {
        planner.add_alone(*alone);
    } else if (is_rolling_restart) {
        planner.add_rolling_restart(seed % 2 == 1);
    } else if (seed % (2 * seeds_of_a_round) == seeds_of_a_round - 1) {
        planner.add_half_hour();
    } else if (is_planned) {
        planner.add_planned_work();
    } else if (seed % 12 == 0) {
        planner.add_partial();
    } else {
        planner.add_some();
    }
    if (!alone && random.one_in(8)) {
        scenario.setup.pace = random.one_of(std::array{Pace::usual, Pace::half, Pace::twice});
        const bool has_slow_answers = std::ranges::count(scenario.steps, "slow", &Step::verb) > 0;
        scenario.setup.poll_timeout = draw_time(random, has_slow_answers ? 2s : 1s, 5s);
    }
    // Longer than each hold of the catalog. A shorter hold asks for alerts without a proof.
    if (!alone && random.one_in(20)) scenario.setup.hold = 2min;
    if (!alone && random.one_in(8))
        scenario.setup.damping = random.one_of(std::array{Damping::off, Damping::early});
    if (alone) {
        alone->extend_file(scenario.setup);
    } else if (seed % 7 == 0 && scenario.setup.entry_point()) {
        scenario.setup.named_query = seed % 2 == 0 ? NamedQuery::critical : NamedQuery::warning;
    }
    return scenario;
}

}  // namespace druidwatch::simulation
