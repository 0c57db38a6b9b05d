#include "simulation/world.hpp"

#include <algorithm>

#include "support/scene.hpp"

namespace druidwatch::simulation {
namespace {

/// Measured with Druid 33 on two cores.
milliseconds time_to_start(const Server& server) {
    switch (server.name.front()) {
        case 'm':
            return 8s;
        case 'b':
            return 7s;
        case 'r':
            return 5s;
        default:
            return 2s;
    }
}

}  // namespace

World::World(Clock& its_clock, Random& chance, milliseconds timeout)
    : clock(its_clock),
      ensemble(3, clock, chance),
      databases(clock),
      druid(ensemble, databases, clock, chance, timeout),
      session_timeout(timeout) {
    for (auto& member : ensemble.members()) servers_.push_back(&member.server);
    for (auto& server : databases.servers()) servers_.push_back(&server);
    for (auto& master : druid.masters()) servers_.push_back(&master.server);
    for (auto& broker : druid.brokers()) servers_.push_back(&broker.server);
    servers_.push_back(&druid.router().server);
    servers_.push_back(&druid.balancer());
    for (auto* server : servers_) server->node = test::Scene::node(server->name);
}

void World::step() {
    if (!clock.is_world_moving()) {
        databases.step(now());  // the log grows
        return;
    }
    std::erase_if(starts_, [&](const Start& start) {
        if (!clock.has_reached(start.at)) return false;
        start.server->process = Server::Process::runs;
        return true;
    });
    ensemble.step(now());
    databases.step(now());
    druid.step(now());
}

std::vector<const Server*> World::servers(std::string_view begin) const {
    std::vector<const Server*> found;
    std::ranges::copy_if(servers_, std::back_inserter(found),
                         [&](const Server* server) { return server->name.starts_with(begin); });
    return found;
}

Server& World::server(const std::string& name) {
    for (auto* server : servers_) {
        if (server->name == name) return *server;
    }
    std::abort();
}

void World::start(Server& server, Time now) {
    starts_.push_back({&server, now + time_to_start(server)});
}

}  // namespace druidwatch::simulation
