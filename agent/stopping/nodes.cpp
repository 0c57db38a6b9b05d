#include "stopping/nodes.hpp"

#include <algorithm>
#include <ranges>

#include "analysis/reported_processes.hpp"
#include "base/text.hpp"
#include "cluster/discovery/announced_names.hpp"
#include "stopping/places.hpp"

namespace druidwatch::stopping {

namespace {

using cluster::ClusterView;
using cluster::Role;

void add_druid(Nodes& nodes, const cluster::DruidView& druid, Monotonic now) {
    const auto add = [&](Kind kind, const cluster::Process& one) -> Node& {
        return nodes.emplace_back(Node{kind, one.node, one.also});
    };
    for (const auto& one : druid.masters)
        add(one.role(Role::coordinator) ? Kind::master : Kind::overlord, one).leads =
            one.claims(Role::coordinator, now) || one.claims(Role::overlord, now);
    for (const auto& one : druid.brokers) add(Kind::broker, one);
    for (const auto& one : druid.routers) add(Kind::router, one);
    for (const auto& one : druid.balancers) add(Kind::balancer, one);
    for (const auto& one : druid.historicals) add(Kind::historical, one);
}

/// Historicals and workers are left out, because the leaders list them.
void add_unwatched_processes(Nodes& nodes, const ClusterView& view, Monotonic now) {
    const auto* reported = analysis::reported_processes(view, now);
    if (!reported) return;
    NodeNames known(nodes);
    for (const auto& process : reported->processes) {
        if (!master_role(process) && process.role != "BROKER" && process.role != "ROUTER") continue;
        const auto names = names_of(process);
        if (names.empty() ||
            std::ranges::any_of(names, [&](const auto& name) { return known.contains(name); }))
            continue;
        nodes.push_back({Kind::unwatched, names.front(), names});
        for (const auto& name : names) known.add(name);
    }
}

/// The masters' properties name ZooKeeper and the database.
void add_dependencies(Nodes& nodes, const ClusterView& view) {
    const auto add = [&](const std::optional<Endpoint>& server) {
        if (server && !is_loopback(server->host) && !is_among(nodes, to_string(*server)))
            nodes.push_back({Kind::dependency, to_string(*server)});
    };
    for (const auto& master : view.druid->masters) {
        const auto* seen = master.properties.last_answer();
        if (!seen) continue;
        const std::string_view ensemble = seen->answer->zookeeper;
        for (const auto member : std::views::split(ensemble.substr(0, ensemble.find('/')), ',')) {
            if (!view.zookeeper) add(parse_endpoint(trimmed({member.begin(), member.end()}), 2181));
        }
        if (const auto uri = cluster::parse_connect_uri(seen->answer->connect_uri);
            uri && !view.metadata)
            std::ranges::for_each(uri->hosts, add);
    }
}

/// Call it after the other nodes have got the names of their pods.
void add_other_pods(Nodes& nodes, const ClusterView& view, const Details& details) {
    using enum probes::kubernetes::WantedPods::System;
    const auto add = [&](Kind kind, const cluster::Pod& pod) {
        if (!is_among(nodes, pod.name)) put_into_pod(nodes.emplace_back(Node{kind, pod.name}), pod);
    };
    for (const auto& pod : view.kubernetes->pods_without_role) add(Kind::unwatched, pod);
    const bool lacks_zookeeper = !view.zookeeper && view.druid->discovery_type() != "k8s";
    for (const auto& pod : details.listed->pods) {
        if (!pod.task_group.empty()) add(Kind::task, pod);
        if ((pod.system == zookeeper && lacks_zookeeper) ||
            (pod.system == database && !view.metadata))
            add(Kind::dependency, pod);
    }
}

std::string plain_name(std::string name) {
    if (name.starts_with("pod/")) name.erase(0, 4);
    return name.contains("://") ? std::string(address_of_url(name)) : name;
}

}  // namespace

NodeNames::NodeNames(const Nodes& nodes) {
    for (const auto& node : nodes) {
        add(node.name);
        for (const auto& name : node.also) add(name);
    }
}

void NodeNames::add(const std::string& name) {
    names_.insert(one_name_of_address(plain_name(name)));
}

bool NodeNames::contains(const std::string& name) const {
    return names_.contains(one_name_of_address(plain_name(name)));
}

bool NodeNames::has_name_of(const Node& node) const {
    return contains(node.name) ||
           std::ranges::any_of(node.also, [&](const auto& name) { return contains(name); });
}

bool Node::is_called(std::string other) const {
    other = plain_name(std::move(other));
    const auto is_it = [&](const auto& one) { return one == other || is_same_address(one, other); };
    return is_it(name) || std::ranges::any_of(also, is_it);
}

bool Node::is_on(const std::string& other, const Details& details) const {
    const auto address = details.addresses.find(other);
    return std::ranges::any_of(host_names, [&](const std::string& one) {
        const bool is_short_form =
            !is_numeric(one) && (one.starts_with(other + ".") || other.starts_with(one + "."));
        return is_short_form || is_same_host(one, other) ||
               (address != details.addresses.end() && one == address->second);
    });
}

Nodes nodes_of(const ClusterView& view, const config::Cluster& config, const Details& details,
               Monotonic now) {
    Nodes nodes;
    if (view.zookeeper) {
        for (const auto& member : view.zookeeper->members) {
            const auto* state = member.state.current(now);
            nodes.push_back({Kind::zookeeper,
                             member.node,
                             {},
                             state && state->mode == cluster::ServerMode::leader});
        }
    }
    if (const auto& store = view.metadata) {
        for (const auto& node : store->nodes) {
            const auto& first = store->first_address_of(node, now);
            if (&first == &node) {
                nodes.push_back({Kind::metadata, node.node, {}, &node == store->primary(now)});
            } else if (const auto same = std::ranges::find(nodes, first.node, &Node::name);
                       same != nodes.end()) {
                same->also.push_back(node.node);
            }
        }
    }
    if (view.metadata && view.metadata->endpoint && view.metadata->endpoint->hosts.size() == 1) {
        const auto& name = view.metadata->endpoint->hosts.front().node;
        if (!is_among(nodes, name)) nodes.push_back({Kind::endpoint, name});
    }
    if (view.druid) {
        add_druid(nodes, *view.druid, now);
        add_unwatched_processes(nodes, view, now);
        add_dependencies(nodes, view);
    }
    const NodeNames watched(nodes);
    for (const auto& server : details.servers) {
        if (!watched.contains(server.name)) nodes.push_back({Kind::historical, server.name});
    }
    for (const auto& worker : details.workers) nodes.push_back({Kind::worker, worker.node});
    find_hosts(nodes, view, config, details);
    if (view.druid && view.kubernetes) add_other_pods(nodes, view, details);
    for (auto& node : nodes) node.zone = zone_of(node, config, details);
    return nodes;
}

Nodes chosen(Nodes nodes, const Request& request, const Details& details) {
    if (!request.names_nodes() && !request.plan) return {};
    // A host may be known by a name that only one of its nodes has.
    std::set<std::string> hosts;
    for (const auto& node : nodes) {
        if (std::ranges::any_of(request.hosts,
                                [&](const auto& host) { return node.is_on(host, details); }))
            hosts.insert(node.host);
    }
    NodeNames named;
    for (const auto& name : request.nodes) named.add(name);
    const auto is_chosen = [&](const Node& node) {
        return (request.kinds.empty() || request.kinds.contains(node.kind)) &&
               (!request.names_nodes() || hosts.contains(node.host) ||
                std::ranges::count(request.zones, node.zone) > 0 || named.has_name_of(node));
    };
    std::set<std::string> whole_hosts;
    for (const auto& node : nodes) {
        if (request.by_host && is_restarted(node.kind) && is_chosen(node))
            whole_hosts.insert(node.host);
    }
    std::erase_if(nodes, [&](const Node& node) {
        return request.by_host ? !whole_hosts.contains(node.host) : !is_chosen(node);
    });
    return nodes;
}

bool is_among(const Nodes& nodes, const std::string& name) {
    return std::ranges::any_of(nodes, [&](const Node& one) { return one.is_called(name); });
}

bool has_kind(const Nodes& nodes, Kind kind) {
    return std::ranges::count(nodes, kind, &Node::kind) > 0;
}

}  // namespace druidwatch::stopping
