#include "simulation/faults.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace druidwatch::simulation {
namespace {

using Process = Server::Process;

const std::string every_server[] = {"zk1", "zk2", "zk3", "pg1", "pg2", "m1",
                                    "m2",  "b1",  "b2",  "r1",  "lb"};
const std::string with_a_session[] = {"zk1", "zk2", "zk3", "m1", "m2", "b1", "b2", "r1"};
/// Servers on one host, see `test::Scene::has_shared_hosts`.
const std::vector<std::string> shared_hosts[] = {{"zk1", "pg1", "m1", "b1", "r1"},
                                                 {"zk2", "pg2", "m2", "b2"}};
/// Servers that people restart one after the other, for an upgrade or new settings.
const std::vector<std::string> restarted_in_turn[] = {
    {"zk1", "zk2", "zk3"}, {"m1", "m2"}, {"b1", "b2"}};
constexpr milliseconds usual_durations[] = {500ms, 2s, 5s, 12s, 25s, 45s, 90s};
constexpr milliseconds long_durations[] = {4min, 8min};

Fault killed(const std::string& name) {
    return {.text = name + " is killed",
            .servers = {name},
            .begin = [name](World& world) { world.server(name).process = Process::stopped; },
            .end = [name](World& world, Time now) { world.start(world.server(name), now); }};
}

Fault terminated(const std::string& name) {
    return {.text = name + " is restarted",
            .servers = {name},
            .begin = [name](World& world) { world.druid.terminate(world.server(name)); },
            .end = [name](World& world, Time now) { world.start(world.server(name), now); }};
}

Fault frozen(const std::string& name) {
    return {.text = name + " is frozen",
            .servers = {name},
            .begin = [name](World& world) { world.server(name).process = Process::frozen; },
            .end = [name](World& world, Time) { world.server(name).process = Process::runs; }};
}

Fault host_lost(const std::vector<std::string>& names) {
    return {.text = fmt::format("the host of {} loses its power", fmt::join(names, ", ")),
            .servers = names,
            .is_lost_host = names.size() > 1,
            .begin =
                [names](World& world) {
                    for (const auto& name : names) world.server(name).is_host_gone = true;
                },
            .end =
                [names](World& world, Time now) {
                    for (const auto& name : names) {
                        auto& server = world.server(name);
                        server.is_host_gone = false;
                        server.process = Process::stopped;
                        world.start(server, now);
                    }
                }};
}

/// The agent keeps the last address of each name. So it needs a name server only after its start.
Fault hidden(const std::vector<std::string>& names, Cuts cuts) {
    const bool by_name = cuts == Cuts::by_name_or_one_way;
    const auto set = [=](World& world, bool is_cut_off) {
        for (const auto& name : names) {
            world.server(name).is_cut_off_from_agent = is_cut_off;
            world.server(name).has_no_address = is_cut_off && by_name;
        }
    };
    return {
        .text = fmt::format("{} {}", by_name ? "no name server knows" : "the agent is cut off from",
                            fmt::join(names, ", ")),
        .servers = names,
        .restarts_agent = by_name,
        .begin = [set](World& world) { set(world, true); },
        .end = [set](World& world, Time) { set(world, false); }};
}

Fault isolated(const std::string& name, Cuts cuts) {
    const bool is_one_way = cuts == Cuts::by_name_or_one_way && !name.starts_with("zk");
    const auto set = [=](World& world, bool is_cut_off) {
        world.server(name).is_cut_off_from_ensemble = is_cut_off;
        world.server(name).is_cut_one_way = is_cut_off && is_one_way;
    };
    return {.text = name + (is_one_way ? " gets no packets" : " is cut off") + " from the ensemble",
            .servers = {name},
            .begin = [set](World& world) { set(world, true); },
            .end = [set](World& world, Time) { set(world, false); }};
}

/// Two of three members log nothing, so nothing is committed. All of them go on answering reads.
Fault disks_stalled(const std::string& spared) {
    std::vector<std::string> members{"zk1", "zk2", "zk3"};
    std::erase(members, spared);
    const auto set = [members](World& world, bool stalled) {
        for (const auto& name : members) world.server(name).is_disk_stalled = stalled;
    };
    return {.text = fmt::format("the disks of {} and {} stall", members[0], members[1]),
            .servers = members,
            .begin = [set](World& world) { set(world, true); },
            .end = [set](World& world, Time) { set(world, false); }};
}

std::size_t primary(const World& world) { return world.databases.is_writable(0) ? 0 : 1; }

/// The primary dies, and its standby takes over. The old one comes back as a standby.
Fault failover(bool is_planned) {
    return {
        .text = is_planned ? "the databases change places" : "the primary dies, the standby leads",
        .servers = {"pg1", "pg2"},
        .begin =
            [is_planned](World& world) {
                const auto old = primary(world);
                if (!is_planned) world.databases.servers()[old].process = Process::stopped;
                world.databases.promote();
                world.databases.demote(old);
                world.databases.lead_druid_to(1 - old);
            },
        .end =
            [](World& world, Time now) {
                for (auto& server : world.databases.servers()) {
                    if (server.is_stopped()) world.start(server, now);
                }
            }};
}

Fault split_brain() {
    return {.text = "the standby is promoted beside the primary",
            .servers = {"pg1", "pg2"},
            .begin = [](World& world) { world.databases.promote(); },
            .end = [](World& world,
                      Time) { world.databases.demote(1 - world.databases.endpoint_index()); }};
}

Fault replication_cut() {
    return {.text = "pg1 and pg2 are cut off from each other",
            .servers = {"pg1", "pg2"},
            .begin = [](World& world) { world.databases.cut(true); },
            .end = [](World& world, Time) { world.databases.cut(false); }};
}

Fault agent_starved() {
    return {.text = "the agent gets no CPU time",
            .servers = {"agent"},
            .begin = [](World& world) { world.is_agent_starved = true; },
            .end = [](World& world, Time) { world.is_agent_starved = false; }};
}

Fault draw(Random& chance, Cuts cuts) {
    const auto& any = chance.any_of<std::string>(every_server);
    switch (chance.below(25)) {
        case 0:
            return hidden({std::begin(every_server), std::end(every_server)}, cuts);
        case 1:
            return split_brain();
        case 2:
        case 3:
            return failover(chance.one_in(2));
        case 4:
        case 5:
        case 6:
            return hidden({any}, cuts);
        case 7:
        case 8:
        case 9:
            return isolated(chance.any_of<std::string>(with_a_session), cuts);
        case 10:
        case 11:
            return host_lost({any});
        case 12:
        case 13:
        case 14:
            return frozen(any);
        case 15:
        case 16:
            return terminated(any);
        case 17:
            return agent_starved();
        case 18:
            return disks_stalled(std::string(every_server[chance.below(3)]));
        case 19:
            return replication_cut();
        case 20:
            return host_lost(chance.any_of<std::vector<std::string>>(shared_hosts));
        case 21:
            return hidden(chance.any_of<std::vector<std::string>>(shared_hosts), cuts);
        default:
            return killed(any);
    }
}

milliseconds draw_duration(Random& chance) {
    // Each long duration comes once for four times that a usual one comes.
    constexpr auto weight = 4 * std::size(usual_durations) + std::size(long_durations);
    const bool is_long = chance.below(weight) < std::size(long_durations);
    return chance.any_of<milliseconds>(is_long ? std::span<const milliseconds>(long_durations)
                                               : usual_durations);
}

bool concern_one_server(const Fault& one, const Fault& other) {
    return std::ranges::any_of(one.servers, [&](const std::string& name) {
        return std::ranges::find(other.servers, name) != other.servers.end();
    });
}

Fault at(Time begins, milliseconds duration, Fault fault) {
    fault.begins = begins;
    fault.ends = begins + duration;
    return fault;
}

/// Faults that belong together and follow each other. One in eight times it is a rolling restart, a
/// process that crashes again and again, or one that stands still again and again, as a JVM with
/// too little memory does. Otherwise it is a single fault.
std::vector<Fault> draw_series(Time begins, Random& chance, Cuts cuts) {
    std::vector<Fault> series;
    const auto pause = chance.between(10s, 40s);
    switch (chance.below(24)) {
        case 0:
            for (const auto& name : chance.any_of<std::vector<std::string>>(restarted_in_turn)) {
                series.push_back(at(begins, 2s, terminated(name)));
                begins += pause;
            }
            return series;
        case 1: {
            const auto& name = chance.any_of<std::string>(every_server);
            for (int i = 0; i < 5; ++i) series.push_back(at(begins + i * pause, 1s, killed(name)));
            return series;
        }
        case 2: {
            const auto& name = chance.any_of<std::string>(every_server);
            const auto length = chance.between(1s, 8s);
            for (int i = 0; i < 5; ++i) {
                series.push_back(at(begins + i * pause, length, frozen(name)));
            }
            return series;
        }
        default:
            return {at(begins, draw_duration(chance), draw(chance, cuts))};
    }
}

/// Adds faults that begin at `begins`, unless one of their servers is still concerned by another
/// one.
void add_faults(std::vector<Fault>& faults, Time begins, Random& chance, Cuts cuts) {
    /// From the end of a fault until the server is as before: it starts, joins, and is asked.
    constexpr milliseconds recovery = 20s;
    const auto series = draw_series(begins, chance, cuts);
    const bool is_free = std::ranges::none_of(series, [&](const Fault& fault) {
        return std::ranges::any_of(faults, [&](const Fault& other) {
            return concern_one_server(fault, other) && fault.begins < other.ends + recovery;
        });
    });
    if (is_free) faults.insert(faults.end(), series.begin(), series.end());
}

}  // namespace

std::vector<Fault> draw_story(Random& chance, Cuts cuts) {
    std::vector<Fault> faults;
    auto at = chance.between(15s, 60s);
    const auto count = 1 + chance.below(4);
    for (std::size_t i = 0; i < count; ++i) {
        add_faults(faults, at, chance, cuts);
        at += chance.between(0s, 30s);
    }
    return faults;
}

std::vector<Fault> draw_hour(Random& chance) {
    std::vector<Fault> faults;
    auto at = chance.between(1min, 5min);
    while (at < 30min) {
        add_faults(faults, at, chance, Cuts::both_ways);
        at += chance.one_in(2) ? chance.between(0s, 40s) : chance.between(2min, 5min);
    }
    return faults;
}

}  // namespace druidwatch::simulation
