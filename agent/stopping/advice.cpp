#include "stopping/advice.hpp"

#include <algorithm>

#include "stopping/places.hpp"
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

void require_places(Answer& answer, const Request& request, const Subject& subject) {
    const analysis::Facts facts(subject.view, subject.now);
    if (!request.hosts.empty() || request.by_host)
        answer.object(gaps_of_hosts(facts, subject.details, subject.all()));
    if (!request.zones.empty()) answer.object(gaps_of_zones(facts, subject.details, subject.all()));
}

bool names_any_node(const Request& request, const std::vector<Subject>& subjects) {
    return std::ranges::any_of(
        subjects, [&](const Subject& subject) { return !subject.named_by(request).empty(); });
}

bool is_any_worker(const std::string& name, const std::vector<Subject>& subjects) {
    return std::ranges::any_of(subjects,
                               [&](const Subject& one) { return is_worker(name, one.details); });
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
    const auto matches = [&](const Request& one) { return names_any_node(one, subjects); };
    if (subjects.empty()) return {fmt::format("No cluster is called {}.", request.cluster)};
    std::vector<NodeNames> known;
    known.reserve(subjects.size());
    for (const auto& subject : subjects) known.emplace_back(subject.all());
    for (const auto& name : request.nodes) {
        if (std::ranges::none_of(known,
                                 [&](const NodeNames& names) { return names.contains(name); }))
            mistakes.push_back(
                fmt::format("No node is called {}.{}", name,
                            matches({.hosts = {name}}) ? " Add its port, or use --host." : ""));
    }
    const bool has_pods = std::ranges::any_of(
        subjects, [](const Subject& one) { return one.config.asks_kubernetes(); });
    for (const auto& name : request.hosts) {
        if (matches({.hosts = {name}}) || is_any_worker(name, subjects)) continue;
        mistakes.push_back(fmt::format("No node is on the host {}.{}", name,
                                       has_pods
                                           ? " If this is a worker, allow the agent to get the "
                                             "nodes of Kubernetes (`rbac.zones` in the chart)."
                                           : ""));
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
        require_places(whole, request, subject);
        if (nodes.empty() || has_mistake) continue;
        if (request.plan) {
            std::ranges::move(
                plan_restart(subject.view, subject.details, nodes, request, subject.now),
                std::back_inserter(plan));
        } else {
            Situation situation(subject.view, subject.now);
            add_to(whole, judge_nodes(situation, subject.details, nodes, request),
                   subjects.size() > 1 ? subject.view.name + ": " : "");
        }
    }
    for (const auto& host : request.hosts) {
        if (!is_any_worker(host, subjects) || names_any_node({.hosts = {host}}, subjects)) continue;
        whole.empty_workers.push_back(host);
        whole.effects.push_back(fmt::format("No node and no task runs on the worker {}.", host));
    }
    return {std::move(whole), request.plan ? std::optional(std::move(plan)) : std::nullopt};
}

std::vector<Part> advise_on_losses(const Subject& subject) {
    auto losses = judge_losses(subject.view, subject.details, subject.all(), subject.now);
    for (auto& loss : losses) require_all_nodes(loss.answer, subject);
    return losses;
}

std::optional<Answer> advise_from_view(Situation& situation, const std::string& node) {
    auto nodes = nodes_of(situation.facts.view, {}, {}, situation.facts.now);
    std::erase_if(nodes, [&](const Node& one) { return one.name != node; });
    return nodes.empty() ? std::nullopt : std::optional(judge(situation, {}, nodes, {}));
}

}  // namespace druidwatch::stopping
