#include "simulation/model/world.hpp"

namespace druidwatch::simulation {

World::World(const Setup& its_setup, Random& its_random)
    : setup(its_setup),
      random(its_random),
      storage(servers_of(setup)),
      servers(pointers_to(storage)),
      ensemble(all(Kind::member), random),
      databases(all(Kind::database), setup.store),
      druid(setup, servers, ensemble, databases, random) {
    for (const auto* one : servers) {
        if (setup.is_on_kubernetes && one->kind <= Kind::historical) pods.push_back({*one});
    }
    for (auto* broker : all(Kind::broker)) {
        if (setup.has_old_brokers) broker->started_at = -1h;  // the upgrade is under way
    }
    static_assert(scenario_begins > Druid::period, "the Coordinator must have run its duties");
    while (now < scenario_begins) step();
}

void World::step() {
    now += step_length;
    for (auto* one : servers) {
        if (!one->starts_at || now < one->starts_at) continue;
        one->starts_at.reset();
        one->started_at = now;
        one->state = Server::State::runs;
    }
    if (capture) capture->impose(servers, druid, now);
    ensemble.step(now);
    databases.step(now);
    druid.step(now);
    for (auto& pod : pods) probe(pod);
}

/// By Kubernetes' defaults, three probes fail in 30 s, and a worker is lost after 40 s.
void World::probe(Pod& pod) {
    const auto& its = pod.server;
    const bool has_readiness = its.kind == Kind::broker || its.kind == Kind::historical;
    const bool passes = has_readiness ? druid.process_of(its).is_ready() : its.works();
    const bool is_late = pod.unready.of(!passes, now) >= (its.is_host_gone ? 40s : 30s);
    const bool has_stopped = std::exchange(pod.stops, its.stops) != its.stops;
    if (has_stopped) pod.is_new = !its.has_crashed;
    if (has_stopped && pod.is_new) pod.created = now;
    if (passes) pod.is_new = false;
    const bool is_ready = passes || (pod.is_ready && !has_stopped && !is_late);
    if (std::exchange(pod.is_ready, is_ready) != is_ready || has_stopped) ++pod_changes_;
}

Servers World::all(Kind kind) const {
    auto found = servers;
    std::erase_if(found, [&](const Server* one) { return one->kind != kind; });
    return found;
}

Server& World::server(std::string_view name) const {
    return **std::ranges::find(servers, name, &Server::name);
}

const Pod* World::pod_of(const Server& server) const {
    const auto found = std::ranges::find(pods, &server, [](const Pod& pod) { return &pod.server; });
    return found == pods.end() ? nullptr : &*found;
}

void World::kill(Server& server) {
    terminate(server);
    server.has_crashed = true;
}

void World::terminate(Server& server) {
    server.state = Server::State::stopped;
    server.starts_at.reset();
    server.has_crashed = false;
    ++server.stops;
}

/// Druid 33 needs 5 to 8 s on two cores.
void World::start(Server& server) const {
    server.starts_at = now + (server.is_of_druid() ? random.between(5s, 8s) : 2s);
}

}  // namespace druidwatch::simulation
