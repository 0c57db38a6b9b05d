#include "simulation/new_names.hpp"

#include <fmt/format.h>
#include <malloc.h>
#ifdef DRUIDWATCH_JEMALLOC
#include <jemalloc/jemalloc.h>
#endif

#include "simulation/agent.hpp"

namespace druidwatch::simulation {

namespace {

/// The agent keeps some names for two days, and the history keeps their alerts for one more.
constexpr std::size_t days = 5;
constexpr milliseconds renamed_every = 5min;
constexpr std::size_t renames_of_a_day = 24h / renamed_every;

/// In bytes. One name that stays in a `std::set` at each change takes more.
constexpr std::size_t most_growth_of_a_day = renames_of_a_day * 60;

/// Of the whole process. The model keeps no past, so only the agent can grow.
std::size_t bytes_in_use() {
#ifdef DRUIDWATCH_JEMALLOC
    std::uint64_t epoch = 1;
    std::size_t bytes = 0;
    std::size_t size = sizeof bytes;
    mallctl("thread.tcache.flush", nullptr, nullptr, nullptr, 0);
    mallctl("epoch", nullptr, nullptr, &epoch, sizeof epoch);  // renews the statistics
    mallctl("stats.allocated", &bytes, &size, nullptr, 0);
    return bytes;
#else
    return mallinfo2().uordblks;
#endif
}

void run_for(milliseconds length, World& world, Agent& agent) {
    for (const auto until = world.now + length; world.now < until;) {
        world.step();
        agent.step();
    }
}

/// As a Deployment does it: the new pod has another name and another address.
void replace_pod(Server& server, std::size_t number, World& world, Agent& agent) {
    World::terminate(server);
    run_for(1s, world, agent);
    world.deleted_pod = std::exchange(server.name, fmt::format("pod-{:06}", number));
    server.host = server.name;
    server.own_host = server.address = fmt::format("198.19.{}.{}", number / 250, number % 250 + 1);
    world.start(server);
}

Setup cluster_on_kubernetes() {
    auto setup = usual_beside({.discovery = Discovery::kubernetes});
    setup.discovery = Discovery::kubernetes;
    setup.has_supervisor = true;
    setup.has_tls = true;
    return setup;
}

}  // namespace

bool check_new_names(std::ostream& out) {
    Random random(1);
    World world(cluster_on_kubernetes(), random);
    history::HistoryWriter archive({}, [&] { return Instant{{}, story_begins + world.now}; });
    Agent agent(world, 1, [](std::string_view, const net::HttpRequest&) { return http(200); },
                {.archive = &archive});
    auto processes = world.servers;
    std::erase_if(processes, std::not_fn(&Server::is_of_druid));

    std::vector<std::size_t> least_of_days;
    for (std::size_t day = 0; day < days; ++day) {
        // Lists that are cut from time to time have their least size once a day.
        auto least = std::numeric_limits<std::size_t>::max();
        for (std::size_t turn = 0; turn < renames_of_a_day; ++turn) {
            const auto number = day * renames_of_a_day + turn;
            replace_pod(*processes[number % processes.size()], number, world, agent);
            world.suffix_of_names = fmt::format("_{:06}", number);
            ++world.druid.worker.repairs;  // the ids of its tasks have this number
            run_for(renamed_every - 1s, world, agent);
            least = std::min(least, bytes_in_use());
        }
        least_of_days.push_back(least);
        const auto seen = agent.snapshot();
        out << fmt::format("day {}: at least {} bytes in use, {} alerts at its end\n", day + 1,
                           least, seen->clusters.front().alerts.size())
            << std::flush;
    }
    return least_of_days.back() <= least_of_days.at(days - 2) + most_growth_of_a_day;
}

}  // namespace druidwatch::simulation
