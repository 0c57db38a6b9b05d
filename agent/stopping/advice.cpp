#include "stopping/advice.hpp"

#include <algorithm>

#include "stopping/details_reader.hpp"
#include "stopping/plan.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

namespace {

using DetailsByCluster = std::map<std::string, Details>;

/// One cluster that a question is about.
struct Subject {
    const cluster::ClusterView& view;
    const config::Cluster& config;
    Details& details;
    Monotonic now;

    Nodes all() const { return nodes_of(view, config, details, now); }
    Nodes named_by(const Question& question) const { return chosen(all(), question, details); }
};

std::vector<Subject> subjects_of(const Question& question, const watch::Snapshot& snapshot,
                                 DetailsByCluster& details) {
    std::vector<Subject> subjects;
    for (std::size_t i = 0; i < snapshot.clusters.size(); ++i) {
        const auto& view = snapshot.clusters[i].view;
        if (question.cluster.empty() || question.cluster == view.name)
            subjects.push_back(
                {view, snapshot.config->clusters[i], details[view.name], snapshot.taken.mono});
    }
    return subjects;
}

/// A sentence for each name in the question that no cluster has.
std::vector<std::string> unmatched_names(const Question& question,
                                         const std::vector<Subject>& subjects) {
    std::vector<std::string> mistakes;
    const auto matches = [&](const Question& one) {
        return std::ranges::any_of(
            subjects, [&](const Subject& subject) { return !subject.named_by(one).empty(); });
    };
    if (subjects.empty()) return {fmt::format("No cluster is called {}.", question.cluster)};
    for (const auto& name : question.nodes) {
        if (!matches({.nodes = {name}}))
            mistakes.push_back(
                fmt::format("No node is called {}.{}", name,
                            matches({.hosts = {name}}) ? " Add its port, or use --host." : ""));
    }
    for (const auto& name : question.hosts) {
        if (!matches({.hosts = {name}}))
            mistakes.push_back(fmt::format("No node is on the host {}.", name));
    }
    for (const auto& name : question.zones) {
        if (!matches({.zones = {name}}))
            mistakes.push_back(fmt::format("No node is in the zone {}.", name));
    }
    return mistakes;
}

net::Task<void> read_each(net::Loop& loop, const Question& question,
                          const std::vector<Subject>& subjects, const watch::Settings& settings,
                          bool& is_done) {
    const bool are_nodes_known = !question.plan && question.hosts.empty() &&
                                 question.zones.empty() &&
                                 unmatched_names(question, subjects).empty();
    for (const auto& subject : subjects) {
        DetailsReader reader(loop, subject.view, subject.now, subject.config, settings,
                             subject.details);
        if (!are_nodes_known) co_await reader.find_nodes(question);
        const auto nodes = subject.named_by(question);
        co_await reader.read_about(nodes);
    }
    is_done = true;
    loop.stop();
}

void read_details(const Question& question, const std::vector<Subject>& subjects,
                  const watch::Settings& settings, const std::stop_token& stop) {
    net::Loop loop;
    bool is_done = false;
    loop.spawn(read_each(loop, question, subjects, settings, is_done));
    const net::Timer limit(loop.wheel(), loop.in(longest_reading), [&] { loop.stop(); });
    const std::stop_callback stopped(stop, [&] { loop.post([&] { loop.stop(); }); });
    loop.run();
    for (const auto& subject : subjects) {
        auto& details = subject.details;
        if (!is_done) details.list_error = "the answers took too long";
        if (!details.segments && details.segments_error.empty())
            details.segments_error = "they were not read in time";
    }
}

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

boost::json::object advise(const Question& question, const Look& look,
                           const watch::Settings& settings, const std::stop_token& stop) {
    auto snapshot = look();
    const auto is_old = [&] {
        return !snapshot || system_now().mono - snapshot->taken.mono > oldest_snapshot;
    };
    DetailsByCluster details;
    if (!is_old()) {
        read_details(question, subjects_of(question, *snapshot, details), settings, stop);
        snapshot = look();
    }
    if (is_old())
        return json_of({.objections = {{Outcome::unknown, "The agent has no fresh answers."}}});

    const auto subjects = subjects_of(question, *snapshot, details);
    Answer whole;
    std::vector<Part> plan;
    for (const auto& subject : subjects) require_all_nodes(whole, subject);
    const bool are_all_known = whole.objections.empty();
    for (auto& mistake : unmatched_names(question, subjects))
        whole.objections.push_back({.outcome = Outcome::unknown,
                                    .problem = std::move(mistake),
                                    .remedy = "`druidwatch ok-to-stop --plan` lists all nodes.",
                                    .is_final = are_all_known});
    const bool has_mistake = are_all_known && !whole.objections.empty();
    for (const auto& subject : subjects) {
        const auto nodes = subject.named_by(question);
        if (!question.zones.empty()) require_zones(whole, subject.all());
        if (nodes.empty() || has_mistake) continue;
        if (question.plan) {
            std::ranges::move(
                plan_restart(subject.view, subject.details, nodes, question, subject.now),
                std::back_inserter(plan));
        } else {
            add_to(whole, judge(subject.view, subject.details, nodes, question, subject.now),
                   subjects.size() > 1 ? subject.view.name + ": " : "");
        }
    }
    return question.plan ? json_of(whole, plan) : json_of(whole);
}

std::vector<Part> advise_on_losses(const watch::Snapshot& snapshot,
                                   const watch::Settings& settings) {
    const Question everything{.plan = true};
    DetailsByCluster details;
    std::vector<Part> losses;
    for (const auto& subject : subjects_of(everything, snapshot, details)) {
        read_details(everything, {subject}, settings, {});
        for (auto& loss : judge_losses(subject.view, subject.details, subject.all(), subject.now))
            require_all_nodes(losses.emplace_back(std::move(loss)).answer, subject);
        subject.details = {};
    }
    return losses;
}

std::optional<Answer> advise_from_view(const cluster::ClusterView& view, const std::string& node,
                                       Monotonic now) {
    auto nodes = nodes_of(view, {}, {}, now);
    std::erase_if(nodes, [&](const Node& one) { return one.name != node; });
    return nodes.empty() ? std::nullopt : std::optional(judge(view, {}, nodes, {}, now));
}

}  // namespace druidwatch::stopping
