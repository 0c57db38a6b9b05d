#include "simulation/promises.hpp"

#include <fmt/ranges.h>

#include "simulation/agent.hpp"

namespace druidwatch::simulation {

namespace {

struct Breakage {
    std::string text;
    std::function<void(World&)> cause;
};

Breakage set_processes(const std::vector<std::string>& names, Server::State state) {
    return {fmt::format("{} {}", state == Server::State::frozen ? "freeze" : "kill",
                        fmt::join(names, " ")),
            [=](World& world) {
                for (const auto& name : names) {
                    if (state == Server::State::stopped) World::kill(world.server(name));
                    world.server(name).state = state;
                }
            }};
}

/// The times count from the fault, with the default settings of the agent and of Druid. They are
/// written here and not taken from the product, so that a change there fails this test.
struct Promise {
    Breakage fault;
    std::string_view alert;
    milliseconds not_before;
    milliseconds within;
};

std::vector<Promise> promises() {
    const auto kill = [](auto... names) {
        return set_processes({names...}, Server::State::stopped);
    };
    const auto freeze = [](auto... names) {
        return set_processes({names...}, Server::State::frozen);
    };
    const Breakage promote{"promote the standby", [](World& world) {
                               world.databases.promote(world.databases.standby());
                           }};
    const Breakage cut{"cut off the agent", [](World& world) {
                           for (auto* server : world.servers) server->is_cut_off_from_agent = true;
                       }};
    return {
        // The kept connection ends with the process. So these take only their hold.
        {kill("m2"), "master NodeDown", 10s, 10s},
        {kill("m1", "m2"), "master NoneServing", 5s, 5s},
        {kill("b1"), "broker NodeDown", 10s, 10s},
        {kill("b1"), "broker NoRedundancy", 15s, 15s},
        {kill("r1"), "router NodeDown", 10s, 10s},
        {kill("zk2"), "zookeeper MemberDown", 10s, 10s},
        {kill("db1"), "metadata NoPrimary", 5s, 5s},
        {kill("db2"), "metadata NodeDown", 10s, 10s},
        {kill("db2"), "metadata NoFailoverCandidate", 15s, 15s},
        // These also wait for an interval, a timeout, or the answer of a witness.
        {kill("zk1", "zk2"), "zookeeper QuorumLost", 3s, 6s},
        {freeze("zk1", "zk2"), "zookeeper QuorumLost", 3s, 14s},
        {promote, "metadata SplitBrain", 0s, 2500ms},
        {kill("b1", "b2"), "broker NoneServing", 5s, 10s},
        {freeze("b1", "b2"), "broker NoneServing", 15s, 30s},
        {freeze("m1", "m2"), "master NoneServing", 15s, 30s},
        {kill("lb1"), "balancer Down", 5s, 7s},
        {cut, "cluster Unreachable", 15s, 22s},  // a Historical is asked every 5 s
        // Druid's session must end first.
        {freeze("b1"), "broker NodeDown", 30s, 43s},
    };
}

/// The seed decides where the fault lies between two polls.
milliseconds time_to_alert(const Promise& promise, std::uint64_t seed) {
    Random random(seed);
    World world(Setup{}, random);
    const auto fault_at = world.now + 20s;
    Agent agent(world, 1, [](std::string_view, const net::HttpRequest&) { return http(200); });
    const auto is_promised = [&](const alerting::Alert& alert) {
        return alert.state == alerting::AlertState::firing &&
               invariants::to_string({alert.key.tier, alert.key.name}) == promise.alert;
    };
    while (world.now < fault_at + 2min &&
           none_of(agent.snapshot()->clusters.front().alerts, is_promised)) {
        if (world.now + step_length == fault_at) promise.fault.cause(world);
        world.step();
        agent.step();
    }
    return world.now - fault_at;
}

}  // namespace

bool check_promises(std::ostream& out) {
    bool are_all_kept = true;
    for (const auto& promise : promises()) {
        std::set<milliseconds> times;
        for (std::uint64_t seed = 1; seed <= 20; ++seed) times.insert(time_to_alert(promise, seed));
        const auto first = *times.begin();
        const auto last = *times.rbegin();
        // The agent publishes a change within one step.
        const bool is_kept = first >= promise.not_before && last <= promise.within + step_length;
        out << fmt::format("{:7}{}: {} after {} to {} ms; promised: {} to {}\n",
                           is_kept ? "kept" : "BROKEN", promise.fault.text, promise.alert,
                           first.count(), last.count(), human(promise.not_before),
                           human(promise.within));
        are_all_kept = are_all_kept && is_kept;
    }
    return are_all_kept;
}

}  // namespace druidwatch::simulation
