#include "stopping/plan.hpp"

#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

std::vector<Part> plan_restart(const cluster::ClusterView& view, const Details& details,
                               Nodes nodes, const Request& request, Monotonic now) {
    std::erase_if(nodes, std::mem_fn(&Node::is_proxy));
    std::ranges::sort(nodes, {}, [](const Node& node) {
        return std::tie(node.kind, node.leads, node.zone, node.name);
    });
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
            if (auto answer = judge(view, details, together, {}, now);
                answer.outcome() == Outcome::yes) {
                steps.back().answer = std::move(answer);
                continue;
            }
        }
        together = {node};
        steps.push_back({view.name, boost::describe::enum_to_string(node.kind, ""),
                         judge(view, details, together, request, now)});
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
    std::erase_if(
        hosts, [](const auto& host) { return std::ranges::all_of(host.second, &Node::is_proxy); });
    const Request request{.accepted = {Risk::failover, Risk::tasks, Risk::sticky_balancer},
                          .is_failure = true};
    std::vector<Part> losses;
    losses.reserve(hosts.size() + zones.size());
    for (const auto& [name, its] : hosts)
        losses.push_back({view.name, "host " + name, judge(view, details, its, request, now)});
    for (const auto& [name, its] : zones) {
        losses.push_back({view.name, "zone " + name, judge(view, details, its, request, now)});
        require_zones(losses.back().answer, nodes);
    }
    return losses;
}

void require_zones(Answer& answer, const Nodes& all) {
    std::vector<std::string> names;
    for (const auto& node : all) {
        if (node.zone.empty() && !node.is_proxy()) names.push_back(node.name);
    }
    if (!names.empty())
        answer.objections.push_back(
            {Outcome::unknown,
             fmt::format("The zone of {} is not known.", analysis::enumerate_some(names)),
             {},
             "Write each into one of the `zones`. For pods, allow the agent to get the nodes of "
             "Kubernetes."});
}

}  // namespace druidwatch::stopping
