#include "simulation/model/setup.hpp"

#include <array>

#include <fmt/format.h>

namespace druidwatch::simulation {
namespace {

struct KindOfServer {
    Kind kind;
    std::string_view prefix;
    std::uint16_t port;
    std::string_view service{};  ///< also its key in the file
};

constexpr KindOfServer kinds_of_servers[] = {{Kind::member, "zk", 2181},
                                             {Kind::database, "db", 5432},
                                             {Kind::master, "m", 8081, "coordinators"},
                                             {Kind::overlord, "o", 8090, "overlords"},
                                             {Kind::broker, "b", 8082, "brokers"},
                                             {Kind::router, "r", 8888, "routers"},
                                             {Kind::historical, "h", 8083, "historicals"},
                                             {Kind::balancer, "lb", 80, "load_balancers"},
                                             {Kind::api_server, "api", 6443}};

std::size_t number_of(Kind kind, const Setup& setup) {
    switch (kind) {
        case Kind::member:
            return setup.members;
        case Kind::overlord:
            return setup.has_separate_overlords ? 2 : 0;
        case Kind::router:
            return 1;
        case Kind::historical:
            return 3;
        case Kind::balancer:
            return setup.has_balancer ? 1 : 0;
        case Kind::api_server:
            return setup.watches_pods() ? 1 : 0;
        default:
            return 2;
    }
}

std::string_view word_for(Discovery discovery) {
    constexpr std::array words{"zookeeper", "static", "coordinator", "router", "dns", "kubernetes"};
    return words[static_cast<std::size_t>(discovery)];
}

/// Writes the host and the port of each server of this kind into `format`.
std::string list_of(const Servers& servers, Kind kind, std::string_view format) {
    std::vector<std::string> items;
    for (const auto* server : servers) {
        if (server->kind == kind && server->defect != Defect::not_in_file)
            items.push_back(fmt::format(fmt::runtime(format), server->host, server->port));
    }
    return fmt::format("[{}]", fmt::join(items, ", "));
}

std::string druid_section(const Setup& setup, const Servers& servers) {
    auto text = fmt::format("  druid:\n    discovery: {}\n", word_for(setup.discovery));
    for (const auto& [kind, prefix, port, service] : kinds_of_servers) {
        if (service.empty() || number_of(kind, setup) == 0 || !is_in_file(kind, setup.discovery))
            continue;
        const bool is_one_name = setup.discovery == Discovery::dns && kind != Kind::balancer;
        text += fmt::format("    {}: {}\n", service,
                            is_one_name ? fmt::format("['http://{}:{}']", service, port)
                                        : list_of(servers, kind, "'http://{}:{}'"));
    }
    return text;
}

}  // namespace

Setup draw_setup(Random& random) {
    using enum Discovery;
    Setup setup{.members = random.one_in(4) ? 5U : 3U,
                .allows_only_srvr = random.one_in(4),
                .session_timeout = random.one_in(2) ? 30s : 6s,
                .store = random.one_of(std::array{Store::postgresql, Store::patroni, Store::mysql}),
                .has_separate_overlords = random.one_in(4),
                .copies = 1 + random.below(2),
                .has_balancer = !random.one_in(3),
                .shares_machines = random.one_in(2),
                .discovery = random.one_of(std::array{zookeeper, zookeeper, fixed, fixed,
                                                      coordinator, router, dns, kubernetes}),
                .has_second_agent = random.one_in(12)};
    setup.is_on_kubernetes = setup.discovery >= dns;
    if (setup.is_on_kubernetes && random.one_in(2)) {
        setup.members = 0;
        setup.session_timeout = 85s;
    }
    setup.watches_zookeeper =
        setup.has_zookeeper() && (setup.discovery == zookeeper || random.one_in(2));
    return setup;
}

std::string describe(const Setup& setup) {
    constexpr std::array stores{"PostgreSQL", "Patroni", "MySQL"};
    auto text = fmt::format("discovery: {}, {} members, timeout {}, {}, copies: {}",
                            word_for(setup.discovery), setup.members, human(setup.session_timeout),
                            stores[static_cast<std::size_t>(setup.store)], setup.copies);
    if (setup.has_zookeeper() && !setup.watches_zookeeper) text += ", ZooKeeper not watched";
    if (setup.watches_zookeeper && setup.allows_only_srvr) text += ", only srvr";
    if (setup.has_separate_overlords) text += ", separate Overlords";
    if (!setup.has_balancer) text += ", no balancer";
    if (setup.shares_machines) text += ", shared machines";
    if (setup.has_second_agent) text += ", two agents";
    return text;
}

std::deque<Server> servers_of(const Setup& setup) {
    std::deque<Server> servers;
    for (const auto& [kind, prefix, port, service] : kinds_of_servers) {
        for (std::size_t i = 0; i < number_of(kind, setup); ++i) {
            const auto name = fmt::format("{}{}", prefix, i + 1);
            const bool shares = setup.shares_machines && kind <= Kind::historical;
            const auto machine = shares ? fmt::format("node{}", i + 1) : name;
            const bool has_own_address = !shares || setup.is_on_kubernetes;
            const auto host = has_own_address ? name : machine;
            const auto address =
                fmt::format("198.18.{}.{}", has_own_address ? static_cast<int>(kind) : 0, i + 1);
            servers.push_back({kind, i, name, machine, host, address, port,
                               setup.is_on_kubernetes ? address : host});
        }
    }
    return servers;
}

std::string file_of(const Setup& setup, const Servers& servers, int edition) {
    std::string text = "alerting:\n  alertmanagers: ['http://alertmanager:9093']\n";
    if (setup.has_second_agent) text += "  peers: ['http://agent1:19105', 'http://agent2:19105']\n";
    text += "clusters:\n- name: simulated\n";
    if (setup.watches_pods()) text += "  kubernetes: {kubeconfig_file: kubeconfig.yml}\n";
    if (setup.watches_zookeeper) {
        text += setup.watches_pods() ? "  zookeeper: {discovery: kubernetes}\n"
                                     : fmt::format("  zookeeper: {{ensemble: {}}}\n",
                                                   list_of(servers, Kind::member, "'{}:{}'"));
    }
    text +=
        fmt::format("  metadata_store:\n    kind: {}\n    max_retained: {}GiB\n    nodes: {}\n",
                    setup.store == Store::mysql ? "mysql" : "postgresql", 10 + edition,
                    setup.watches_pods()
                        ? "['host=db port=5432 user=druidwatch']\n    discovery: kubernetes"
                        : list_of(servers, Kind::database, "'host={} port={} user=druidwatch'"));
    return text + druid_section(setup, servers);
}

bool is_in_file(Kind kind, Discovery discovery) {
    if (kind == Kind::balancer) return true;
    if (discovery == Discovery::coordinator) return kind == Kind::master;
    if (discovery == Discovery::router) return kind == Kind::router;
    return discovery == Discovery::fixed || discovery == Discovery::dns;
}

std::string_view service_of(Kind kind) {
    return kinds_of_servers[static_cast<std::size_t>(kind)].service;
}

}  // namespace druidwatch::simulation
