#include "simulation/model/setup.hpp"

#include <fmt/format.h>

#include "invariants/catalog.hpp"

namespace druidwatch::simulation {
namespace {

/// Writes the host and the port of each server of this kind into `format`.
std::string list_of(const Servers& servers, Kind kind, std::string_view format) {
    std::vector<std::string> items;
    for (const auto* server : servers) {
        if (server->kind == kind && server->defect != Defect::not_in_file)
            items.push_back(fmt::format(fmt::runtime(format), server->host, server->port));
    }
    return fmt::format("[{}]", fmt::join(items, ", "));
}

std::string data_sources_key(const Setup& setup) {
    std::string limits;
    if (setup.max_age > 0s) limits += fmt::format(", max_age: {}ms", setup.max_age.count());
    if (setup.max_lag > 0s) limits += fmt::format(", max_lag: {}ms", setup.max_lag.count());
    if (limits.empty()) return setup.names_data_source ? "    data_sources: [events]\n" : "";
    return fmt::format("    data_sources: [{{name: '{}'{}, severity: {}}}]\n",
                       setup.names_data_source ? "events" : "even*", limits,
                       setup.has_critical_limits ? "critical" : "warning");
}

std::string druid_section(const Setup& setup, const Servers& servers) {
    auto text = fmt::format("  druid:\n    discovery: {}\n",
                            discovery_words[static_cast<std::size_t>(setup.discovery)]);
    for (const auto& [kind, prefix, port, plural, key] : kinds_of_servers) {
        if (!setup.lists(kind) || !(is_of_druid(kind) || kind == Kind::balancer)) continue;
        const bool is_one_name = setup.discovery == Discovery::dns && kind != Kind::balancer;
        text += fmt::format("    {}: {}\n", key,
                            is_one_name ? fmt::format("['http://{}:{}']", key, port)
                                        : list_of(servers, kind, "'http://{}:{}'"));
    }
    if (!setup.has_sample_queries) text += "    sample_queries: false\n";
    if (setup.named_query != NamedQuery::none)
        text += fmt::format(
            "    queries: [{{name: fresh, sql: SELECT is_fresh FROM events, expect: true, "
            "severity: {}}}]\n",
            named_query_words[static_cast<std::size_t>(setup.named_query)]);
    return text + data_sources_key(setup);
}

std::string alerting_section(const Setup& setup) {
    std::string text = "alerting:\n  alertmanagers: ['http://alertmanager:9093']\n";
    if (setup.has_second_agent) text += "  peers: ['http://agent1:19105', 'http://agent2:19105']\n";
    if (setup.damping == Damping::off) text += "  flap_damping: {calm: 0s}\n";
    if (setup.damping == Damping::early) text += "  flap_damping: {fires: 2, calm: 1m}\n";
    if (setup.hold == 0s) return text;
    text += "  overrides:\n";
    for (const auto& row : invariants::catalog()) {
        if (row.providers || row.reports_failure_rate)
            text +=
                fmt::format("  - {{alert: {}, match: {{tier: {}}}, hold: {}ms}}\n",
                            invariants::alert_name(row.id.name), row.id.tier, setup.hold.count());
    }
    return text;
}

std::string global_section(const Setup& setup, int edition) {
    constexpr std::pair<std::string_view, milliseconds> usual_intervals[] = {
        {"zookeeper_session", 2s},
        {"zookeeper_member", 10s},
        {"database", 2s},
        {"database_endpoint", 5s},
        {"master", 1s},
        {"master_slow", 10s},
        {"duties", 15s},
        {"broker", 1s},
        {"broker_query", 10s},
        {"broker_view", 30s},
        {"historical", 5s},
        {"balancer", 1s},
        {"router", 1s},
        {"router_slow", 10s}};
    auto text =
        fmt::format("global:\n  poll_timeout: {}ms\n", setup.poll_timeout.count() + edition);
    if (setup.pace == Pace::usual) return text;
    text += "  poll:\n";
    for (const auto& [key, usual] : usual_intervals)
        text += fmt::format("    {}: {}ms\n", key,
                            (setup.pace == Pace::half ? usual / 2 : usual * 2).count());
    return text;
}

std::string metadata_section(const Setup& setup, const Servers& servers) {
    return fmt::format("  metadata_store:\n    kind: {}\n    nodes: {}\n",
                       setup.store == Store::mysql ? "mysql" : "postgresql",
                       setup.watches_pods()
                           ? "['host=db port=5432 user=druidwatch']\n    discovery: kubernetes"
                           : list_of(servers, Kind::database, "'host={} port={} user=druidwatch'"));
}

}  // namespace

std::optional<Kind> Setup::entry_point() const {
    for (const auto kind : {Kind::balancer, Kind::router, Kind::broker}) {
        if (watches(kind)) return kind;
    }
    return {};
}

bool Setup::can_be_healthy() const {
    return watches(Kind::master) && watches(Kind::overlord) == has_separate_overlords() &&
           entry_point();
}

Setup usual_beside(const Setup& given) {
    Setup usual{.session_timeout = given.has_zookeeper() ? 30s : 85s,
                .copies = std::min<std::size_t>(2, given.hot_historicals()),
                .is_on_kubernetes = given.discovery >= Discovery::dns || !given.has_zookeeper()};
    for (const auto& one : kinds_of_servers) {
        if (is_of_druid(one.kind)) usual.has_key[one.kind] = !given.discovers();
    }
    if (given.discovery == Discovery::coordinator) usual.has_key[Kind::master] = true;
    if (given.discovery == Discovery::router) usual.has_key[Kind::router] = true;
    return usual;
}

std::deque<Server> servers_of(const Setup& setup) {
    std::deque<Server> servers;
    for (const auto& [kind, prefix, port, plural, key] : kinds_of_servers) {
        for (std::size_t i = 0; i < setup.count(kind); ++i) {
            const auto name = fmt::format("{}{}", prefix, i + 1);
            const bool shares = setup.shares_machines && kind <= Kind::historical;
            const auto machine = shares ? fmt::format("node{}", i + 1) : name;
            const bool has_own_address = !shares || setup.is_on_kubernetes;
            const auto host = has_own_address ? name : machine;
            const auto address =
                fmt::format("198.18.{}.{}", has_own_address ? static_cast<int>(kind) : 0, i + 1);
            servers.push_back({kind, i, name, machine, host, address, port,
                               setup.is_on_kubernetes ? address : host});
            if (setup.has_sidecars && is_of_druid(kind))
                servers.back().advertised_port = port + 1000;
        }
    }
    return servers;
}

Servers pointers_to(std::deque<Server>& servers) {
    Servers pointers;
    for (auto& server : servers) pointers.push_back(&server);
    return pointers;
}

std::string file_of(const Setup& setup, const Servers& servers, int edition) {
    auto text = alerting_section(setup) + global_section(setup, edition);
    text += "clusters:\n- name: simulated\n";
    if (setup.watches_pods()) text += "  kubernetes: {kubeconfig_file: kubeconfig.yml}\n";
    if (setup.watches_zookeeper()) {
        text += setup.watches_pods() ? "  zookeeper: {discovery: kubernetes}\n"
                                     : fmt::format("  zookeeper: {{ensemble: {}}}\n",
                                                   list_of(servers, Kind::member, "'{}:{}'"));
    }
    if (setup.watches(Kind::database)) text += metadata_section(setup, servers);
    return text + druid_section(setup, servers);
}

}  // namespace druidwatch::simulation
