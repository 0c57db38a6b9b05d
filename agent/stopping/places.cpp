#include "stopping/places.hpp"

#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "analysis/standbys.hpp"

namespace druidwatch::stopping {

namespace {

using cluster::ClusterView;
using probes::kubernetes::ListedPod;

/// A name counts only if it has no address: another namespace may have a pod of the same name.
const ListedPod* listed_pod_at(const std::string& host, const Details& details) {
    const auto address = details.addresses.find(host);
    const auto& pods = details.listed->pods;
    const auto found = std::ranges::find_if(pods, [&](const ListedPod& pod) {
        if (address != details.addresses.end()) return pod.is_at(address->second);
        return pod.is_at(host) &&
               (is_numeric(host) || pod.pod_namespace == namespace_in(host, details));
    });
    return found == pods.end() ? nullptr : &*found;
}

std::vector<std::string> zones_in_file(const Node& node, const config::Cluster& config,
                                       const Details& details) {
    const auto is_it = [&](const auto& name) {
        return node.is_called(name) || node.is_on(name, details);
    };
    std::vector<std::string> zones;
    for (const auto& [zone, names] : config.zones) {
        if (std::ranges::any_of(names, is_it)) zones.push_back(zone);
    }
    return zones;
}

/// An address or a short name may be that of a pod or a Service. A full name, such as that of a
/// managed database, is outside of Kubernetes. So is a host that the file puts into a zone.
bool may_be_pod(const Node& node, const config::Cluster& config, const Details& details) {
    if (!namespace_in(node.host, details).empty()) return true;
    return config.asks_kubernetes() && zones_in_file(node, config, details).empty() &&
           (is_numeric(node.host) || std::ranges::count(node.host, '.') < 2);
}

/// For a node that is no known pod. Behind a proxy, no name has an address, and names must suffice.
Place place_of_host(const Node& node, const config::Cluster& config, const Details& details) {
    if (may_be_pod(node, config, details)) return Place::unknown_pod;
    if (!details.addresses.empty() && !details.addresses.contains(node.host))
        return Place::no_address;
    const auto is_local = [](const auto& host) { return is_loopback(host.second); };
    return std::ranges::all_of(node.host_names, is_loopback) &&
                   !std::ranges::all_of(details.addresses, is_local)
               ? Place::localhost
               : Place::known;
}

/// Servers that the agent knows of, but not by name.
std::vector<Objection> unnamed_servers(const analysis::Facts& facts, const Details& details) {
    std::vector<Objection> gaps;
    if (const auto more = facts.ensemble ? unwatched_voters(*facts.ensemble) : std::nullopt)
        gaps.push_back({Outcome::unknown, "ZooKeeper: " + more->said + "."});
    if (const auto more = facts.view.metadata
                              ? analysis::unwatched_standbys(facts.store(), facts.now)
                              : std::nullopt)
        gaps.push_back({Outcome::unknown, fmt::format("{}: {}.", more->who, more->said)});
    if (!details.listed->error.empty())
        gaps.push_back(
            {Outcome::unknown, "The pods can't be listed: " + details.listed->error + "."});
    return gaps;
}

/// `what` is "host" or "zone".
void add_gap(std::vector<Objection>& gaps, std::string_view what, const Nodes& all,
             const std::function<bool(const Node&)>& lacks_it, std::string_view remedy) {
    std::vector<std::string> names;
    for (const auto& node : all) {
        if (!node.may_be_proxy() && node.place != Place::nowhere && lacks_it(node))
            names.push_back(node.name);
    }
    if (names.empty()) return;
    gaps.push_back({.outcome = Outcome::unknown,
                    .problem = fmt::format("The {} of {} is not known.", what,
                                           analysis::enumerate_some(names)),
                    .remedy = std::string(remedy)});
}

constexpr std::pair<Place, std::string_view> remedies_for_hosts[] = {
    {Place::unknown_pod,
     "For pods, write `discovery: kubernetes` and `namespace` into their section, and let the "
     "agent "
     "list the pods there. Write a server outside of Kubernetes into `zones`."},
    {Place::no_address, "The name has no address. Check the agent's name server."},
    {Place::localhost, "Write the name of the host in the place of localhost."}};

}  // namespace

const cluster::Pod* pod_of(const ClusterView& view, const Details& details,
                           const std::string& node) {
    if (!view.kubernetes) return nullptr;
    if (const auto* pod = view.pod_of(node)) return pod;
    const auto endpoint = parse_endpoint(node);
    if (!endpoint) return nullptr;
    // Druid calls its processes by the short name of their pod, which has no address.
    for (const auto& pod : view.kubernetes->pods) {
        const bool is_of_druid = pod.tier != Tier::zookeeper && pod.tier != Tier::metadata;
        if (is_of_druid && view.kubernetes->leads_to(pod, *endpoint)) return &pod;
    }
    const auto* listed = listed_pod_at(endpoint->host, details);
    return listed && listed->has_own_address ? listed : nullptr;
}

std::string namespace_in(const std::string& host, const Details& details) {
    auto name = details.addresses.contains(host + ".svc") ? host + ".svc" : host;
    if (!is_kubernetes_name(name)) return {};
    name.erase(name.rfind(".svc"));
    return name.substr(name.rfind('.') + 1);
}

void put_into_pod(Node& node, const cluster::Pod& pod) {
    node.also.push_back(pod.name);
    node.pod = pod.name;
    node.host = pod.worker;
    node.host_names = {node.host};
    if (node.host.empty()) node.place = Place::nowhere;
}

void find_hosts(Nodes& nodes, const ClusterView& view, const config::Cluster& config,
                const Details& details) {
    std::map<std::string, std::string> first_names;  // by address
    for (auto& node : nodes) {
        // The name of a headless Service has the addresses of all its pods.
        if (const auto* pod = pod_of(view, details, node.name);
            pod && (!node.may_be_proxy() || node.name.starts_with(pod->name + "."))) {
            put_into_pod(node, *pod);
            continue;
        }
        auto names = node.also;
        names.insert(names.begin(), node.name);
        for (const auto& name : names) {
            if (const auto endpoint = parse_endpoint(name))
                node.host_names.push_back(endpoint->host);
        }
        node.host = node.host_names.empty() ? "" : node.host_names.front();
        const auto address = details.addresses.find(node.host);
        if (address != details.addresses.end()) node.host_names.push_back(address->second);
        if (const auto* neighbour = listed_pod_at(node.host, details);
            neighbour && !neighbour->has_own_address) {
            node.host = node.host_names.emplace_back(neighbour->worker);
            continue;
        }
        node.place = place_of_host(node, config, details);
        if (address != details.addresses.end())
            node.host = first_names.try_emplace(address->second, node.host).first->second;
    }
}

std::string zone_of(const Node& node, const config::Cluster& config, const Details& details) {
    if (const auto written = zones_in_file(node, config, details); !written.empty())
        return written.size() == 1 ? written.front() : "";
    return details.zones.contains(node.host) ? details.zones.at(node.host) : "";
}

bool is_worker(const std::string& name, const Details& details) {
    return details.zones.contains(name) ||
           std::ranges::count(details.listed->pods, name, &ListedPod::worker) > 0;
}

std::vector<Objection> gaps_of_hosts(const analysis::Facts& facts, const Details& details,
                                     const Nodes& all) {
    auto gaps = unnamed_servers(facts, details);
    for (const auto& one : remedies_for_hosts)
        add_gap(
            gaps, "host", all, [&](const Node& node) { return node.place == one.first; },
            one.second);
    return gaps;
}

std::vector<Objection> gaps_of_zones(const analysis::Facts& facts, const Details& details,
                                     const Nodes& all) {
    auto gaps = unnamed_servers(facts, details);
    add_gap(
        gaps, "zone", all, [](const Node& node) { return node.zone.empty(); },
        "Write each into one of the `zones`. For pods, allow the agent to get the nodes of "
        "Kubernetes.");
    return gaps;
}

}  // namespace druidwatch::stopping
