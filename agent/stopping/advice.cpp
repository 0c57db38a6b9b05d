#include "stopping/advice.hpp"

#include <algorithm>

#include "stopping/plan.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

namespace {

void require_all_nodes(Answer& answer, const Subject& subject) {
    if (!subject.details.list_error.empty())
        answer.objections.push_back(
            {Outcome::unknown, fmt::format("Not all nodes of {} are known: {}.", subject.view.name,
                                           subject.details.list_error)});
}

void add_to(Answer& whole, const Answer& part, const std::string& prefix) {
    for (const auto& node : part.nodes) {
        if (std::ranges::count(whole.nodes, node) == 0) whole.nodes.push_back(node);
    }
    for (const auto& one : part.objections)
        whole.objections.emplace_back(one).problem.insert(0, prefix);
    for (const auto& one : part.effects) whole.effects.push_back(prefix + one);
}

}  // namespace

boost::json::object json_of(const Advice& advice) {
    return advice.plan ? json_of(advice.answer, *advice.plan) : json_of(advice.answer);
}

std::vector<Subject> subjects_of(const Request& request, const watch::Snapshot& snapshot,
                                 DetailsByCluster& details) {
    std::vector<Subject> subjects;
    for (std::size_t i = 0; i < snapshot.clusters.size(); ++i) {
        const auto& view = snapshot.clusters[i].view;
        if (request.cluster.empty() || request.cluster == view.name)
            subjects.push_back(
                {view, snapshot.config->clusters[i], details[view.name], snapshot.taken.mono});
    }
    return subjects;
}

std::vector<std::string> unmatched_names(const Request& request,
                                         const std::vector<Subject>& subjects) {
    std::vector<std::string> mistakes;
    const auto matches = [&](const Request& one) {
        return std::ranges::any_of(
            subjects, [&](const Subject& subject) { return !subject.named_by(one).empty(); });
    };
    if (subjects.empty()) return {fmt::format("No cluster is called {}.", request.cluster)};
    for (const auto& name : request.nodes) {
        if (!matches({.nodes = {name}}))
            mistakes.push_back(
                fmt::format("No node is called {}.{}", name,
                            matches({.hosts = {name}}) ? " Add its port, or use --host." : ""));
    }
    for (const auto& name : request.hosts) {
        if (!matches({.hosts = {name}}))
            mistakes.push_back(fmt::format("No node is on the host {}.", name));
    }
    for (const auto& name : request.zones) {
        if (!matches({.zones = {name}}))
            mistakes.push_back(fmt::format("No node is in the zone {}.", name));
    }
    return mistakes;
}

Advice advise(const Request& request, const std::vector<Subject>& subjects, Judge judge_nodes) {
    Answer whole;
    std::vector<Part> plan;
    for (const auto& subject : subjects) require_all_nodes(whole, subject);
    const bool are_all_known = whole.objections.empty();
    for (auto& mistake : unmatched_names(request, subjects))
        whole.objections.push_back({.outcome = Outcome::unknown,
                                    .problem = std::move(mistake),
                                    .remedy = "`druidwatch ok-to-stop --plan` lists all nodes.",
                                    .is_final = are_all_known});
    const bool has_mistake = are_all_known && !whole.objections.empty();
    for (const auto& subject : subjects) {
        const auto nodes = subject.named_by(request);
        if (!request.zones.empty()) require_zones(whole, subject.all());
        if (nodes.empty() || has_mistake) continue;
        if (request.plan) {
            std::ranges::move(
                plan_restart(subject.view, subject.details, nodes, request, subject.now),
                std::back_inserter(plan));
        } else {
            add_to(whole, judge_nodes(subject.view, subject.details, nodes, request, subject.now),
                   subjects.size() > 1 ? subject.view.name + ": " : "");
        }
    }
    return {std::move(whole), request.plan ? std::optional(std::move(plan)) : std::nullopt};
}

std::vector<Part> advise_on_losses(const Subject& subject) {
    auto losses = judge_losses(subject.view, subject.details, subject.all(), subject.now);
    for (auto& loss : losses) require_all_nodes(loss.answer, subject);
    return losses;
}

std::optional<Answer> advise_from_view(const cluster::ClusterView& view, const std::string& node,
                                       Monotonic now) {
    auto nodes = nodes_of(view, {}, {}, now);
    std::erase_if(nodes, [&](const Node& one) { return one.name != node; });
    return nodes.empty() ? std::nullopt : std::optional(judge(view, {}, nodes, {}, now));
}

}  // namespace druidwatch::stopping
