#include "simulation/transports/network.hpp"

namespace druidwatch::simulation {
namespace {

using boost::asio::ip::make_address;

constexpr auto address_of_primary = "198.19.0.1";
constexpr std::uint16_t port_of_patroni = 8008;

}  // namespace

Network::Network(World& its_world, bool has_faults, Monitoring its_monitoring)
    : world(its_world),
      monitoring(std::move(its_monitoring)),
      has_faults_(has_faults),
      booted_(1h + net::TimerWheel::slot * world.random.below(100'000)),
      now_(world.now) {
    current = this;
}

void Network::run(net::Loop& loop) {
    const auto run_timers_before = [&](Time end) {
        for (;;) {
            loop.context().restart();
            loop.context().poll();
            if (timer_at_ >= end) return;
            now_ = std::max(now_, std::exchange(timer_at_, Time::max()));
            std::exchange(on_timer_, {})();
        }
    };
    current = this;
    now_ = world.now;
    if (timer_at_ < now_) run_timers_before(now_);  // after a pause, timers come before answers
    for (const auto& watch : watches_) watch.look();
    run_timers_before(world.now + step_length);
}

void Network::stop(net::Loop& loop) {
    current = this;
    loop.stop();
    loop.run();
}

void Network::set_timer(Monotonic at, std::function<void()> on_due) {
    timer_at_ = std::chrono::ceil<Time>(at - booted_);
    on_timer_ = std::move(on_due);
}

std::expected<net::Addresses, net::Resolver::NoAddress> Network::look_up(
    const std::string& name) const {
    using NoAddress = net::Resolver::NoAddress;
    if (has_faults_ && world.agent.has_no_name_server)
        return std::unexpected(NoAddress{"Temporary failure in name resolution", true});
    if (has_faults_ && world.agent.unknown_names.contains(name))
        return std::unexpected(NoAddress{"Name or service not known"});
    if (name == "db") return net::Addresses{make_address(address_of_primary)};
    const auto named = std::ranges::find(world.servers, name, &Server::host);
    if (named != world.servers.end()) return net::Addresses{make_address((*named)->address)};
    net::Addresses ready;
    for (const auto& pod : world.pods) {
        if (pod.is_ready && pod.server.is_of_druid() && about(pod.server.kind).key == name)
            ready.push_back(make_address(pod.server.address));
    }
    if (ready.empty()) return std::unexpected(NoAddress{"Name or service not known"});
    return ready;
}

const Server* Network::server_at(const net::Addresses& addresses, std::uint16_t port) const {
    const auto address = fmt::format("{}", fmt::join(addresses.front().to_v4().to_bytes(), "."));
    if (address == address_of_primary) return &world.databases.endpoint().server;
    const auto found = std::ranges::find_if(world.servers, [&](const Server* server) {
        return (port == port_of_patroni ? server->kind == Kind::database : server->port == port) &&
               server->address == address;
    });
    return found == world.servers.end() ? nullptr : *found;
}

net::Task<Result<Network::Connection>> Network::connect(net::Loop& loop, Endpoint endpoint,
                                                        Monotonic deadline) {
    const auto addresses = co_await loop.resolver().resolve(endpoint.host, deadline);
    if (has_faults_ && world.agent.has_no_route_to_endpoint && endpoint.host == "db") {
        co_await wait(loop, deadline, [] { return false; });
        co_return failure(Reason::timed_out);
    }
    const auto* server = addresses ? server_at(*addresses, endpoint.port) : nullptr;
    const auto is_answered = [&] { return !server || reaches(*server); };
    const auto accepts = [&] { return server && reaches(*server) && !is_refused_by(*server); };
    if (!accepts()) co_await wait(loop, deadline, is_answered);
    if (accepts()) co_return Connection{server, server->stops};
    loop.resolver().connection_failed(endpoint.host);
    co_return failure(!addresses      ? Reason::unreachable
                      : is_answered() ? Reason::refused
                                      : Reason::timed_out);
}

net::Task<bool> Network::wait(net::Loop& loop, Monotonic deadline, std::function<bool()> is_done) {
    net::Waiter waiter;
    bool has_succeeded = false;
    const auto look = [&] {
        if (has_succeeded || !is_done()) return;
        has_succeeded = true;
        waiter.wake();
    };
    std::optional<Watch> watch;
    std::optional<net::Timer> limit;
    const net::Timer round_trip(loop.wheel(), loop.in(1ms), [&] {
        look();
        if (has_succeeded) return;
        watch.emplace(*this, look);
        limit.emplace(loop.wheel(), deadline, [&] { waiter.wake(); });
    });
    co_await waiter.wait();
    co_return has_succeeded;
}

}  // namespace druidwatch::simulation
