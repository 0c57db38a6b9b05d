#include "simulation/judge/losses.hpp"

namespace druidwatch::simulation {

namespace {

double either(double one, double other) { return 1 - (1 - one) * (1 - other); }

bool fails_wholly(const World& world, const Server& server) {
    if (!server.works()) return true;
    if (server.kind == Kind::member)
        return !world.ensemble.grants_sessions(world.ensemble.members()[server.index]);
    if (server.kind == Kind::database)
        return world.databases.is_cut && &server != &world.databases.primary().server;
    if (server.kind == Kind::broker || server.kind == Kind::historical)
        return !world.druid.process_of(server).serves();
    return server.has(Defect::hanging_queries) || server.has(Defect::hanging_work);
}

double own_share(const World& world, const Server& server) {
    using enum Defect;
    if (fails_wholly(world, server)) return 1;
    const bool answers_errors = server.defect == failing_requests ||
                                server.defect == failing_queries || server.defect == failing_work;
    return answers_errors ? server.percent / 100.0 : 0;
}

bool is_cut_from(const Server& server, Kind kind) {
    return any_of(server.cuts, [&](const auto& cut) { return cut.first->kind == kind; });
}

/// After an error of one Historical, Druid does not try the other replica.
double share_of_broker(const World& world, const Server& broker) {
    return is_cut_from(broker, Kind::historical) ? 1 : own_share(world, broker);
}

double share_of_proxy(const World& world, const Server& proxy) {
    const auto used = world.druid.brokers_behind(proxy);
    double sum = 0;
    for (const auto& broker : world.druid.all(Kind::broker)) {
        if (used[broker.server.index])
            sum += proxy.cuts.contains(&broker.server) ? 1 : share_of_broker(world, broker.server);
    }
    return used.none() ? 1
                       : either(own_share(world, proxy), sum / static_cast<double>(used.count()));
}

/// In Kubernetes, a Broker that has crashed stays announced, and the Routers go on using it.
bool gets_requests(const World& world, const Server& server) {
    if (!server.is_stopped()) return true;
    return server.kind == Kind::broker && world.all(Kind::member).empty() &&
           world.setup.entry_point() == Kind::router && world.druid.process_of(server).is_announced;
}

/// Users take the servers in turn.
double share_of_all(const World& world, const Servers& servers, auto share_of) {
    double sum = 0;
    int used = 0;
    for (const auto* server : servers) {
        if (!gets_requests(world, *server)) continue;
        sum += share_of(world, *server);
        ++used;
    }
    return used == 0 ? 1 : sum / used;
}

double share_of_leader(const World& world, const Election& election) {
    const auto* leader = election.leader();
    if (!leader || !leader->does_its_work() || is_cut_from(leader->server(), Kind::database))
        return 1;
    return own_share(world, leader->server());
}

}  // namespace

void Loss::step(Time now, double share, bool is_by_chance) {
    if (sums_.empty() && share == 0) return;
    sums_.push_back(share + (sums_.empty() ? 0 : sums_.back()));
    if (share > std::exchange(share_, share)) rises_.push_back(now);
    if (share < 0.07) return;
    const bool is_series = rises_.size() >= 3 && now - rises_.end()[-3] <= 5min;
    const bool is_share = share < 1 && (is_by_chance || mean_of_last(30s) >= 0.6);
    if (is_series || is_share || (share < 1 && mean_of_last(1min) >= 0.25)) often_at = now;
    const bool is_heavy = mean_of_last(20s) >= 0.4 || mean_of_last(2min) >= 0.5;
    if ((is_series && is_heavy) || (is_share && share >= 0.4)) mostly_at = now;
}

double Loss::mean_of_last(milliseconds span) const {
    if (sums_.empty()) return 0;
    const auto steps = span / Losses::step_every;
    const double before = steps < std::ssize(sums_) ? sums_.end()[-steps - 1] : 0;
    return (sums_.back() - before) / static_cast<double>(steps);
}

Losses::Losses(const World& world) : world_(world) {
    const auto add = [&](std::string name, const Servers& servers, std::function<double()> share) {
        if (!servers.empty()) services_.push_back({std::move(name), servers, std::move(share)});
    };
    const auto brokers = world.all(Kind::broker);
    const auto routers = world.all(Kind::router);
    add("zookeeper", world.all(Kind::member), [&] { return world.ensemble.writes() ? 0 : 1; });
    add("metadata", world.all(Kind::database),
        [&] { return world.databases.take_writes() ? 0 : 1; });
    for (const auto& election : world.druid.elections())
        add(std::string(name_of(election.role())),
            world.all(election.masters().front().server().kind),
            [&] { return share_of_leader(world, election); });
    add("broker", brokers, [&, brokers] { return share_of_all(world, brokers, share_of_broker); });
    add("router", routers, [&, routers] { return share_of_all(world, routers, share_of_proxy); });
    for (auto* balancer : world.all(Kind::balancer))
        add("balancer " + balancer->name, {balancer},
            [&, balancer] { return share_of_proxy(world, *balancer); });
    for (const auto* server : world.servers) of_servers_[server];
}

void Losses::step() {
    const bool is_by_chance = any_of(
        world_.servers, [](const Server* its) { return its->percent < 100 || !its->cuts.empty(); });
    for (auto& service : services_)
        service.loss.step(world_.now, service.share_now(), is_by_chance);
    for (auto& [server, loss] : of_servers_) {
        loss.step(world_.now, own_share(world_, *server), is_by_chance);
        often_at_ = std::max(often_at_, loss.often_at);
    }
}

const Loss& Losses::of(std::string_view service) const {
    return std::ranges::find(services_, service, &Service::name)->loss;
}

}  // namespace druidwatch::simulation
