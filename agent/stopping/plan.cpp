#include "stopping/plan.hpp"

#include <algorithm>
#include <span>

#include "stopping/places.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

namespace {

/// The names of a step must fit into the URL of one request.
constexpr std::ptrdiff_t most_in_a_step = 50;

std::vector<PlannedNode> restarts_of(std::span<const Node> nodes, const Details& details) {
    std::vector<PlannedNode> restarts;
    for (const auto& node : nodes) {
        if (!is_restarted(node.kind)) continue;
        const auto worker = std::ranges::find(details.workers, node.name, &Worker::node);
        restarts.push_back({node.name, boost::describe::enum_to_string(node.kind, ""), node.host,
                            node.pod, worker != details.workers.end() && !worker->takes_tasks});
    }
    return restarts;
}

/// How many of the first nodes may stop together; at least 1. It doubles the number and then halves
/// the distance, so that both small and large steps need few tries.
std::size_t most_together(Situation& situation, const Details& details,
                          std::span<const Node> nodes) {
    const auto may_stop = [&](std::size_t count) {
        const auto some = nodes.first(count);
        return judge(situation, details, {some.begin(), some.end()}, {}).outcome() == Outcome::yes;
    };
    std::size_t most = 1;
    while (2 * most <= nodes.size() && may_stop(2 * most)) most *= 2;
    for (auto more = most / 2; more > 0; more /= 2) {
        if (most + more <= nodes.size() && may_stop(most + more)) most += more;
    }
    return most;
}

std::vector<Part> steps_by_kind(Situation& situation, const Details& details, Nodes nodes,
                                const Request& request) {
    std::erase_if(nodes, [](const Node& node) { return !is_restarted(node.kind); });
    std::vector<Part> steps;
    for (std::span<const Node> left = nodes;
         !left.empty() && !request.abandoned.stop_requested();) {
        const auto kind = left.front().kind;
        // Two thirds of a tier stay, because the agent does not know its load. In a tier with a
        // leader, each stop may cause an election.
        const auto third =
            kind < Kind::overlord ? std::ranges::count(nodes, kind, &Node::kind) / 3 : 1;
        const auto most =
            std::min({third, most_in_a_step, std::ranges::count(left, kind, &Node::kind)});
        const auto step = left.first(
            most_together(situation, details, left.first(static_cast<std::size_t>(most))));
        steps.push_back({situation.facts.view.name, boost::describe::enum_to_string(kind, ""),
                         judge(situation, details, {step.begin(), step.end()}, request),
                         restarts_of(step, details)});
        left = left.subspan(step.size());
    }
    return steps;
}

std::vector<Part> steps_by_host(Situation& situation, const Details& details, const Nodes& nodes,
                                const Request& request) {
    std::map<std::string, Nodes> hosts;
    for (const auto& node : nodes) hosts[node.host].push_back(node);
    std::vector<std::tuple<std::optional<Kind>, Kind, std::string>> order;
    for (const auto& [host, its] : hosts) {
        auto& [leads, last_kind, name] = order.emplace_back(std::nullopt, Kind::historical, host);
        for (const auto& node : its) {
            if (node.leads) leads = node.kind;
            if (is_restarted(node.kind)) last_kind = node.kind;
        }
    }
    std::ranges::sort(order);
    std::vector<Part> steps;
    for (const auto& [leads, last_kind, host] : order) {
        if (request.abandoned.stop_requested()) break;
        steps.push_back({situation.facts.view.name, "host",
                         judge(situation, details, hosts[host], request),
                         restarts_of(hosts[host], details)});
    }
    return steps;
}

}  // namespace

std::vector<Part> plan_restart(const cluster::ClusterView& view, const Details& details,
                               Nodes nodes, const Request& request, Monotonic now) {
    std::ranges::sort(nodes, {}, [](const Node& node) {
        return std::tie(node.kind, node.leads, node.zone, node.name);
    });
    Situation situation(view, now);
    return request.by_host ? steps_by_host(situation, details, nodes, request)
                           : steps_by_kind(situation, details, std::move(nodes), request);
}

std::vector<Part> judge_losses(const cluster::ClusterView& view, const Details& details,
                               const Nodes& nodes, Monotonic now) {
    std::map<std::string, Nodes> hosts;
    std::map<std::string, Nodes> zones;
    for (const auto& node : nodes) {
        if (!node.host.empty()) hosts[node.host].push_back(node);
        if (!node.zone.empty()) zones[node.zone].push_back(node);
    }
    // An address that has no other node may move from host to host.
    std::erase_if(hosts, [](const auto& host) {
        return std::ranges::all_of(host.second, &Node::may_be_proxy);
    });
    const Request request{.accepted = {Risk::failover, Risk::tasks, Risk::sticky_balancer},
                          .is_failure = true};
    Situation situation(view, now);
    std::vector<Part> losses;
    losses.reserve(hosts.size() + zones.size());
    const auto add = [&](const std::string& kind, const auto& places, const auto& gaps) {
        for (const auto& [name, its] : places) {
            losses.push_back({view.name, kind + name, judge(situation, details, its, request)});
            losses.back().answer.object(gaps);
        }
    };
    add("host ", hosts, gaps_of_hosts(situation.facts, details, nodes));
    add("zone ", zones, gaps_of_zones(situation.facts, details, nodes));
    return losses;
}

}  // namespace druidwatch::stopping
