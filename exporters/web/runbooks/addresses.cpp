#include "exporters/web/runbooks/addresses.hpp"

#include <algorithm>

#include "analysis/metadata/databases.hpp"
#include "base/url.hpp"

namespace druidwatch::exporters {
namespace {

using analysis::Facts;

NodeAddress address_at_url(const std::string& url) {
    return {.node = address_of_url(url),
            .endpoint = endpoint_of_url(url).value_or(Endpoint{}),
            .url = without_login(url)};
}

NodeAddress with_state(NodeAddress address, const Facts& facts, Tier tier) {
    address.answers = facts.status_of(tier, address.node).status == analysis::Status::answers;
    if (const auto* pod = facts.view.pod_of(address.node)) {
        const bool is_druid = tier != Tier::zookeeper && tier != Tier::metadata;
        address.pod = pod->name;
        address.pod_namespace = facts.view.kubernetes->namespace_of(is_druid ? Tier::master : tier);
    }
    return address;
}

void add_database_addresses(AddressBook& book, const Facts& facts,
                            const config::MetadataStore& config) {
    const bool is_postgresql = config.kind == config::DatabaseKind::postgresql;
    const std::string kind = is_postgresql ? "pg" : "db";
    const auto& store = facts.store();
    const auto* primary = store.primary(facts.now);
    for (const auto& server : facts.view.servers->databases) {
        NodeAddress address{.node = server.node,
                            .endpoint = {server.host, server.port},
                            .unit = is_postgresql ? "postgresql" : "mysql",
                            .leads = primary && primary->node == server.node};
        if (server.line < config.nodes.size()) address.login = config.nodes[server.line].parameters;
        book[kind].push_back(with_state(std::move(address), facts, Tier::metadata));
    }
    if (!store.endpoint) return;
    const auto& node = analysis::host_of_druid(facts).node;
    NodeAddress address{.node = node, .endpoint = parse_endpoint(node).value_or(Endpoint{})};
    if (config.endpoint) address.login = config.endpoint->parameters;
    if (!config.nodes.empty())
        address.login.insert(config.nodes.front().parameters.begin(),
                             config.nodes.front().parameters.end());
    book[kind + "-vip"].push_back(std::move(address));
}

void add_druid_addresses(AddressBook& book, const Facts& facts, std::optional<cluster::Role> role) {
    using enum cluster::Role;
    const auto& druid = facts.druid();
    const auto add = [&](const char* kind, const auto& process,
                         std::string_view unit) -> NodeAddress& {
        auto address = address_at_url(process.url);
        address.node = process.node;
        address.unit = unit;
        return book[kind].emplace_back(with_state(std::move(address), facts, process.kind.tier));
    };
    const auto* leader = druid.sole_leader(role.value_or(coordinator), facts.now);
    for (const auto& one : druid.masters) {
        if (role && !one.role(*role)) continue;
        add("master", one, one.role(coordinator) ? "druid-coordinator" : "druid-overlord").leads =
            &one == leader;
    }
    for (const auto& one : druid.brokers) add("broker", one, "druid-broker");
    for (const auto& one : druid.routers) add("router", one, "druid-router");
    for (const auto& one : druid.balancers) {
        add("lb", one, {});
        add("brokers.example", one, {});
    }
    for (const auto& one : druid.historicals) add("historical", one, "druid-historical");
    if (!druid.historicals.empty() || druid.masters.empty()) return;
    // The Coordinator's list has no scheme.
    const auto* scheme = druid.masters.front().url.starts_with("https:") ? "https://" : "http://";
    for (const auto& [name, server] : druid.data->servers) {
        auto& address = book["historical"].emplace_back(address_at_url(scheme + name));
        address.node = name;
        address.answers = server.is_listed;
    }
}

}  // namespace

AddressBook address_book(const watch::Snapshot& snapshot, const Facts& facts,
                         const config::Cluster& config, std::optional<cluster::Role> role) {
    AddressBook book;
    for (const auto& server : facts.view.servers->members)
        book["zk"].push_back(with_state(
            {.node = server.node, .endpoint = {server.host, server.port}, .unit = "zookeeper"},
            facts, Tier::zookeeper));
    if (facts.view.metadata && config.metadata_store)
        add_database_addresses(book, facts, *config.metadata_store);
    if (facts.view.druid) add_druid_addresses(book, facts, role);
    for (auto& [kind, addresses] : book)
        std::ranges::sort(addresses, {}, [](const NodeAddress& one) {
            return std::tuple(!one.leads, !one.answers, std::string_view(one.node));
        });
    book["watch"].push_back(address_at_url(snapshot.external_url));
    for (const auto& peer : snapshot.peers) book["watch"].push_back(address_at_url(peer.url));
    return book;
}

}  // namespace druidwatch::exporters
