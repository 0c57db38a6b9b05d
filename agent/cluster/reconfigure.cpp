#include <algorithm>

#include "cluster/cluster_view.hpp"
#include "cluster/discovery/node_list.hpp"

namespace druidwatch::cluster {

namespace {

template <class Nodes>
bool has_node(const Nodes& nodes, const std::string& name) {
    return std::ranges::any_of(nodes, [&](const auto& one) { return one.node == name; });
}

template <class Node>
void set_addresses(std::vector<Node>& nodes, const std::vector<ServerAddress>& servers) {
    const auto before = std::exchange(nodes, {});
    for (const auto& server : servers) {
        const auto old = std::ranges::find(before, server.node, &Node::node);
        nodes.push_back(old == before.end() ? Node{.node = server.node} : *old);
    }
}

template <class Node>
bool does_any_stay(const std::vector<Node>& nodes, const std::vector<ServerAddress>& servers) {
    return std::ranges::any_of(nodes, [&](const Node& one) { return has_node(servers, one.node); });
}

/// Whether both files name the same masters. Then what these have told stays true: their roles, and
/// the address of the database.
bool has_same_masters(const std::optional<config::Druid>& was, const config::Druid& is) {
    return was && was->discovery == is.discovery && was->coordinators == is.coordinators &&
           was->overlords == is.overlords;
}

/// Those of the file, or the discovered ones if the agent finds them as before.
ServerList servers_after_reload(const ServerList& known, const config::Cluster& was,
                                const config::Cluster& is) {
    auto servers = configured_servers(is);
    if (was.kubernetes != is.kubernetes) return servers;
    if (has_pods(was.zookeeper) && has_pods(is.zookeeper)) servers.members = known.members;
    if (was.metadata_store && is.metadata_store &&
        was.metadata_store->discovery == is.metadata_store->discovery &&
        configured_servers(was).databases == servers.databases)
        servers.databases = known.databases;
    return servers;
}

void configure(ZooKeeperView& view, const config::ZooKeeper& zookeeper,
               const config::Global& global) {
    if (view.base_path != zookeeper.base_path) {
        view = {.members = std::move(view.members),
                .config_node = view.config_node,
                .base_path = zookeeper.base_path,
                .leaders_log = view.leaders_log};
        for (auto& member : view.members) member.base_node = {};
    }
    view.max_outstanding = zookeeper.max_outstanding_requests;
    view.max_latency = zookeeper.max_latency;
    view.has_oracle = zookeeper.oracle;
    set_intervals(view, checks_of<ZooKeeperView>, global);
}

void configure(MetadataView& view, const config::MetadataStore& store, bool keeps_reported,
               const config::Global& global) {
    auto endpoint = std::exchange(view.endpoint, {}).value_or(DatabaseEndpoint{});
    if (store.endpoint) {
        set_addresses(endpoint.hosts, {{.node = to_string(store.endpoint->endpoint)}});
        endpoint = {.hosts = std::move(endpoint.hosts)};
    }
    for (auto& host : endpoint.hosts)
        set_intervals(host, std::tie(checks::database_endpoint), global);
    if (store.endpoint || (endpoint.reported_by_druid && keeps_reported))
        view.endpoint = std::move(endpoint);
    view.max_lag_time = store.max_lag_time;
    view.max_lag_bytes = store.max_lag_bytes;
    view.max_retained = store.max_retained_bytes;
    const auto manager = store.failover_manager.value_or(config::FailoverManager{}).kind;
    const bool is_named = manager != config::ManagerKind::automatic;
    if (std::exchange(view.is_manager_configured, is_named) || is_named) view.manager = manager;
    if (view.druid_user.is_configured) view.druid_user = {};
    if (!store.druid_user.empty())
        view.druid_user = {.name = store.druid_user, .is_configured = true};
}

void configure(DruidView& view, const config::Druid& druid, const std::optional<config::Druid>& was,
               const config::Global& global) {
    const bool keeps_discovered = was && was->discovery == druid.discovery;
    view.looks_for_masters = druid.finds_all_kinds() || !druid.coordinators.empty();
    view.looks_for_brokers = druid.finds_all_kinds() || !druid.brokers.empty();
    view.names_in_file = druid.data_sources;
    view.limits_in_file = druid.limits;
    view.resolve_names();
    view.has_sample_queries = druid.sample_queries;
    const auto old_queries = std::exchange(view.named_queries, {});
    for (const auto& settings : druid.queries) {
        const auto old = std::ranges::find(old_queries, settings.name, &NamedQuery::node);
        view.named_queries.push_back(old == old_queries.end() ? NamedQuery(settings) : *old);
        view.named_queries.back().configure(settings);
    }
    auto list = configured_nodes(druid);
    auto before = node_list(view);
    std::set<std::string> old_masters;
    for (const auto& master : view.masters) old_masters.insert(master.node);
    for (auto& old : before.processes) {
        if (auto* node = list.find(old.tier, old.node)) {
            old.url = node->url;
            if (!has_same_masters(was, druid)) old.roles = node->roles;
            old.configured = true;
            old.on_trial = false;
            *node = std::move(old);
        } else if (!old.configured && keeps_discovered) {
            list.processes.push_back(std::move(old));
        }
    }
    // Earlier failovers stay true, also those of a master that is removed.
    auto histories = view.history;
    set_nodes(view, list, global);
    for (auto& history : histories) {
        // A claim of a master that is not asked any more must not count against the others.
        std::erase_if(history.claims,
                      [&](const Claim& claim) { return !has_node(view.masters, claim.node); });
        // The configuration may only give the leader another name, which is no failover.
        if (!has_node(view.masters, history.leader)) history.forget_leader();
    }
    view.history = std::move(histories);
    // With other masters it may be another cluster, whose Historicals were never these.
    if (std::ranges::none_of(view.masters, [&](const Master& master) {
            return old_masters.contains(master.node);
        })) {
        view.data.edit() = {};
        view.ingestion.edit() = {};
        view.waiting_tasks.edit() = {};
        view.batch_tasks.edit() = {};
        view.had_workers = false;
        view.lost_workers.edit() = {};
        view.arrivals.edit() = {};
    }
    view.ingestion.edit().interval = global.poll.supervisors.interval;
}

}  // namespace

void set_servers(ClusterView& view, ServerList servers, const config::Global& global) {
    if (view.zookeeper) {
        auto& members = view.zookeeper->members;
        set_addresses(members, servers.members);
        // The members are asked for a new session one after the other, so each waits for a whole
        // round.
        auto of_member = global;
        of_member.poll.zookeeper_session.interval *= std::ssize(members);
        for (auto& member : members) set_intervals(member, checks_of<ZooKeeperMember>, of_member);
    }
    if (view.metadata) {
        auto& nodes = view.metadata->nodes;
        set_addresses(nodes, servers.databases);
        for (auto& node : nodes) {
            set_intervals(node, checks_of<DatabaseNode>, global);
            node.state.configure(global.poll.database.interval, global.poll_timeout,
                                 ObservationHistory<DatabaseState>::depth);
        }
        std::erase_if(view.metadata->writable,
                      [&](const Claim& claim) { return !has_node(nodes, claim.node); });
    }
    view.servers = CopyOnWrite(std::move(servers));
}

void reconfigure(ClusterView& view, const config::Cluster& was, const config::Cluster& is,
                 const config::Global& global) {
    const auto old_or_new = [](auto& part) -> auto& { return part ? *part : part.emplace(); };
    const auto& store = is.metadata_store;
    view.failover_budget = global.failover_budget;
    view.has_spares = is.has_spares;
    auto servers = servers_after_reload(*view.servers, was, is);
    if (view.zookeeper && !does_any_stay(view.zookeeper->members, servers.members))
        view.zookeeper.reset();
    if (!store || !was.metadata_store || was.metadata_store->kind != store->kind ||
        !does_any_stay(view.metadata->nodes, servers.databases))
        view.metadata.reset();
    if (!is.asks_kubernetes() || was.kubernetes != is.kubernetes) view.kubernetes = {};
    if (is.asks_kubernetes()) view.kubernetes.edit();
    if (!is.druid) view.druid.reset();
    if (is.zookeeper) configure(old_or_new(view.zookeeper), *is.zookeeper, global);
    if (store)
        configure(old_or_new(view.metadata), *store,
                  is.druid && has_same_masters(was.druid, *is.druid), global);
    if (is.druid) configure(old_or_new(view.druid), *is.druid, was.druid, global);
    set_servers(view, std::move(servers), global);
    follow_database_user(view);
    follow_connect_uri(view, global);
}

ClusterView empty_view(const config::Cluster& cluster, const config::Global& global, Instant now) {
    ClusterView view{.name = cluster.name, .started = now};
    reconfigure(view, {}, cluster, global);
    return view;
}

}  // namespace druidwatch::cluster
