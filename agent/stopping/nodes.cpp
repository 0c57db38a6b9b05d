#include "stopping/nodes.hpp"

#include <algorithm>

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

/// Workers are no nodes of the view, so their pods are found by the address.
const cluster::Pod* pod_of(const ClusterView& view, const Node& node) {
    const auto endpoint = parse_endpoint(node.name);
    if (node.kind != Kind::worker || !view.kubernetes || !endpoint) return view.pod_of(node.name);
    const auto& pods = view.kubernetes->pods;
    const auto found =
        std::ranges::find_if(pods, [&](const auto& pod) { return pod.is_at(endpoint->host); });
    return found == pods.end() ? nullptr : &*found;
}

/// `hosts` has the first name of each address.
void find_host(Node& node, const ClusterView& view, const Details& details,
               std::map<std::string, std::string>& hosts) {
    if (const auto* pod = pod_of(view, node)) {
        node.also.push_back(pod->name);
        node.host = pod->worker;
        node.host_names = {node.host};
        if (details.zones.contains(node.host)) node.zone = details.zones.at(node.host);
        return;
    }
    auto names = node.also;
    names.insert(names.begin(), node.name);
    for (const auto& name : names) {
        if (const auto endpoint = parse_endpoint(name)) node.host_names.push_back(endpoint->host);
    }
    if (node.host_names.empty()) return;
    node.host = node.host_names.front();
    if (const auto address = details.addresses.find(node.host);
        address != details.addresses.end()) {
        node.host_names.push_back(address->second);
        node.host = hosts.try_emplace(address->second, node.host).first->second;
    }
}

/// A node that the file puts into two zones has none, so a request about a zone is unknown.
void find_zone(Node& node, const config::Cluster& config, const Details& details) {
    int found = 0;
    for (const auto& [zone, names] : config.zones) {
        if (std::ranges::any_of(names, [&](const auto& one) {
                return node.is_called(one) || node.is_on(one, details);
            }))
            node.zone = ++found == 1 ? zone : "";
    }
}

}  // namespace

bool Node::is_called(std::string other) const {
    if (other.starts_with("pod/")) other.erase(0, 4);
    if (other.contains("://")) other = address_of_url(other);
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
        if (std::ranges::none_of(nodes, [&](const Node& one) { return one.is_called(name); }))
            nodes.push_back({Kind::endpoint, name});
    }
    if (view.druid) add_druid(nodes, *view.druid, now);
    for (const auto& server : details.servers) {
        if (std::ranges::none_of(nodes,
                                 [&](const Node& one) { return one.is_called(server.name); }))
            nodes.push_back({Kind::historical, server.name});
    }
    for (const auto& worker : details.workers) nodes.push_back({Kind::worker, worker.node});
    std::map<std::string, std::string> hosts;
    for (auto& node : nodes) {
        find_host(node, view, details, hosts);
        find_zone(node, config, details);
    }
    return nodes;
}

Nodes chosen(Nodes nodes, const Request& request, const Details& details) {
    // A host may be known by a name that only one of its nodes has.
    std::set<std::string> hosts;
    for (const auto& node : nodes) {
        if (std::ranges::any_of(request.hosts,
                                [&](const auto& host) { return node.is_on(host, details); }))
            hosts.insert(node.host);
    }
    std::erase_if(nodes, [&](const Node& node) {
        return !request.plan && !hosts.contains(node.host) &&
               std::ranges::count(request.zones, node.zone) == 0 &&
               std::ranges::none_of(request.nodes,
                                    [&](const auto& name) { return node.is_called(name); });
    });
    return nodes;
}

bool has_kind(const Nodes& nodes, Kind kind) {
    return std::ranges::count(nodes, kind, &Node::kind) > 0;
}

}  // namespace druidwatch::stopping
