#include "exporters/prometheus/probe/probe_module.hpp"

#include <array>

#include <fmt/format.h>

#include "base/endpoint.hpp"
#include "config/values.hpp"

namespace druidwatch::exporters {
namespace {

using Aimed = std::expected<void, std::string>;
using cluster::ClusterView;

Aimed no_host_port(const std::string& target) {
    return std::unexpected(fmt::format("{} is not HOST:PORT", target));
}

Aimed aim_zookeeper(config::Cluster& cluster, const std::string& target) {
    const auto endpoint = parse_endpoint(target, 2181);
    if (!endpoint) return no_host_port(target);
    auto zookeeper = cluster.zookeeper.value_or(config::ZooKeeper{});
    zookeeper.ensemble = {*endpoint};
    zookeeper.admin.clear();
    zookeeper.discovery = config::Discovery::fixed;
    // Without a base path, no latch is read. That would need ZooKeeper's C client, which has static
    // buffers in Debian and so may run on one thread only.
    zookeeper.base_path.clear();
    cluster = {.name = cluster.name, .zookeeper = std::move(zookeeper)};
    return {};
}

/// Connects with the settings of the configured node at this address, or else with those of the
/// first node.
Aimed aim_database(config::Cluster& cluster, const std::string& target, config::DatabaseKind kind,
                   std::uint16_t default_port) {
    const auto endpoint = parse_endpoint(target, default_port);
    if (!endpoint) return no_host_port(target);
    if (cluster.metadata_store && cluster.metadata_store->kind != kind)
        return std::unexpected(
            fmt::format("{} is another kind of database: correct the module", target));
    auto store = cluster.metadata_store.value_or(config::MetadataStore{});
    config::DatabaseTarget node{.parameters = {{"dbname", "druid"}, {"user", "druidwatch"}}};
    if (!store.nodes.empty()) node = store.nodes.front();
    for (const auto& configured : store.nodes) {
        if (configured.endpoint == *endpoint) node = configured;
    }
    node.endpoint = *endpoint;
    store.kind = kind;
    store.discovery = config::Discovery::fixed;
    store.nodes = {node};
    store.endpoint.reset();
    store.failover_manager = config::FailoverManager{config::ManagerKind::external};
    cluster = {.name = cluster.name, .metadata_store = std::move(store)};
    return {};
}

Aimed aim_postgresql(config::Cluster& cluster, const std::string& target) {
    return aim_database(cluster, target, config::DatabaseKind::postgresql, 5432);
}

Aimed aim_mysql(config::Cluster& cluster, const std::string& target) {
    return aim_database(cluster, target, config::DatabaseKind::mysql, 3306);
}

using Urls = std::vector<std::string> config::Druid::*;

template <Urls Nodes>
Aimed aim_druid(config::Cluster& cluster, const std::string& target) {
    const bool has_scheme = target.find("://") != std::string::npos;
    auto url = config::parse_url(has_scheme ? target : "http://" + target);
    if (!url) return std::unexpected(url.error().message);
    const auto configured = cluster.druid.value_or(config::Druid{});
    config::Druid druid{.discovery = config::Discovery::fixed, .client = configured.client};
    druid.*Nodes = {*std::move(url)};
    cluster = {.name = cluster.name, .druid = std::move(druid)};
    return {};
}

bool grants_session(const ClusterView& view, Monotonic now) {
    const auto* session = view.zookeeper->members.front().new_session.current(now);
    return session && !session->read_only;
}

bool reports_state(const ClusterView& view, Monotonic now) {
    return view.metadata->nodes.front().state.current(now) != nullptr;
}

bool says_whether_it_leads(const ClusterView& view, Monotonic now) {
    const auto& master = view.druid->masters.front();
    return std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
        const auto* answers = master.role(role);
        return answers && answers->leads.current(now);
    });
}

bool yes(const cluster::ObservationHistory<bool>& history, Monotonic now) {
    const auto* answer = history.current(now);
    return answer && *answer;
}

bool broker_ready(const ClusterView& view, Monotonic now) {
    return yes(view.druid->brokers.front().ready, now);
}

bool router_healthy(const ClusterView& view, Monotonic now) {
    const auto& router = view.druid->routers.front();
    return yes(router.healthy, now) && router.services_without_broker(now).empty();
}

bool balancer_ready(const ClusterView& view, Monotonic now) {
    return yes(view.druid->balancers.front().ready, now);
}

using Found = std::optional<std::string>;

template <class Nodes>
Found find_by_label(const Nodes& nodes, const std::string& target) {
    const bool is_there =
        std::ranges::any_of(nodes, [&](const auto& one) { return one.node == target; });
    return is_there ? Found(target) : std::nullopt;
}

Found find_member(const ClusterView& view, const std::string& target) {
    return view.zookeeper ? find_by_label(view.zookeeper->members, target) : std::nullopt;
}

Found find_database(const ClusterView& view, const std::string& target) {
    const auto& store = view.metadata;
    if (!store) return {};
    if (auto node = find_by_label(store->nodes, target)) return node;
    return store->endpoint ? find_by_label(store->endpoint->hosts, target) : std::nullopt;
}

/// All processes of Druid have the same login, so the module of one kind may ask another kind. For
/// example, `broker` shows whether a Broker behind a load balancer is ready.
Found find_process(const ClusterView& view, const std::string& target) {
    Found url;
    if (!view.druid) return url;
    const auto look = [&](const auto& processes) {
        for (const auto& process : processes) {
            if (process.is_called(target) || process.url == target) url = process.url;
        }
    };
    look(view.druid->masters);
    look(view.druid->brokers);
    look(view.druid->routers);
    look(view.druid->balancers);
    return url;
}

constexpr std::array modules{
    ProbeModule{"zookeeper", aim_zookeeper, grants_session, find_member},
    ProbeModule{"postgresql", aim_postgresql, reports_state, find_database},
    ProbeModule{"mysql", aim_mysql, reports_state, find_database},
    ProbeModule{"master", aim_druid<&config::Druid::coordinators>, says_whether_it_leads,
                find_process},
    ProbeModule{"broker", aim_druid<&config::Druid::brokers>, broker_ready, find_process},
    ProbeModule{"router", aim_druid<&config::Druid::routers>, router_healthy, find_process},
    ProbeModule{"balancer", aim_druid<&config::Druid::load_balancers>, balancer_ready,
                find_process},
};

}  // namespace

std::span<const ProbeModule> probe_modules() { return modules; }

const ProbeModule* find_probe_module(std::string_view name) {
    const auto found = std::ranges::find(modules, name, &ProbeModule::name);
    return found == modules.end() ? nullptr : &*found;
}

}  // namespace druidwatch::exporters
