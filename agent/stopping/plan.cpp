#include "stopping/plan.hpp"

#include <algorithm>

#include "stopping/places.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

std::vector<Part> plan_restart(const cluster::ClusterView& view, const Details& details,
                               Nodes nodes, const Request& request, Monotonic now) {
    std::erase_if(nodes, [](const Node& node) { return node.kind > Kind::metadata; });
    std::ranges::sort(nodes, {}, [](const Node& node) {
        return std::tie(node.kind, node.leads, node.zone, node.name);
    });
    Situation situation(view, now);
    std::vector<Part> steps;
    Nodes together;
    for (const auto& node : nodes) {
        // Two thirds of a tier stay, because the agent does not know its load. In a tier with a
        // leader, each stop may cause an election.
        const auto most =
            node.kind < Kind::overlord ? std::ranges::count(nodes, node.kind, &Node::kind) / 3 : 1;
        together.push_back(node);
        if (together.size() > 1 && together.front().kind == node.kind &&
            std::ssize(together) <= most) {
            if (auto answer = judge(situation, details, together, {});
                answer.outcome() == Outcome::yes) {
                steps.back().answer = std::move(answer);
                continue;
            }
        }
        together = {node};
        steps.push_back({view.name, boost::describe::enum_to_string(node.kind, ""),
                         judge(situation, details, together, request)});
    }
    return steps;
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
