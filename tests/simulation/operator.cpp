#include "simulation/operator.hpp"

#include <fmt/ranges.h>

#include "exporters/rows/picture.hpp"
#include "simulation/scenario/faults.hpp"

namespace druidwatch::simulation {
namespace {

exporters::Picture picture_in(const watch::Snapshot& snapshot) {
    const auto& cluster = snapshot.clusters.front();
    const analysis::Facts facts(cluster.view, snapshot.taken.mono);
    return exporters::picture_of(cluster, facts, exporters::node_rows(facts));
}

std::set<std::string> red_in(const exporters::Picture& picture) {
    std::set<std::string> repairs;
    for (const auto& [tier, node] : picture.culprits)
        repairs.emplace(node.empty() ? name_of(tier) : node);
    for (const auto& one : picture.connections) {
        for (const auto& [from, to] : one.cuts)
            repairs.insert(fmt::format("{} > {}", from.empty() ? name_of(one.from) : from,
                                       to.empty() ? name_of(one.to) : to));
    }
    return repairs;
}

/// "repair h1:8083; broker > historical affected"
std::string describe_picture(const exporters::Picture& picture, bool has_all_connections) {
    using enum exporters::ConnectionState;
    const auto repairs = red_in(picture);
    std::string others;
    for (const auto& one : picture.connections) {
        if (one.state == affected || has_all_connections)
            others +=
                fmt::format("; {} > {} {}", name_of(one.from), name_of(one.to), name_of(one.state));
    }
    return repairs.empty() ? "no culprit" + others
                           : fmt::format("repair {}{}", fmt::join(repairs, ", "), others);
}

/// What these alerts say about changes. Without alerts: all changes.
Words describe_changes(const watch::ClusterSnapshot& cluster, const Words& alerts) {
    Words texts;
    for (const auto& alert : cluster.alerts) {
        if (std::ranges::count(alerts, alert.key.name) == 0) continue;
        std::ranges::copy(alert.changed_before, std::back_inserter(texts));
        if (!alert.differs.empty()) texts.push_back(alert.differs);
    }
    if (alerts.empty() && cluster.view.changes) {
        std::vector<const cluster::Change*> all;
        for (const auto& change : cluster.view.changes->recent()) all.push_back(&change);
        for (auto& line : lines_of(std::move(all))) texts.push_back(std::move(line.text));
    }
    return texts.empty() ? Words{"none"} : texts;
}

}  // namespace

bool Operator::is_command(const Step& step) {
    constexpr std::string_view commands[] = {
        "status",      "picture",     "explain", "check", "ok-to-stop", "rolling-restart",
        "maintenance", "accept-loss", "changes", "roll",  "windows"};
    return std::ranges::count(commands, step.verb) > 0;
}

void Operator::run(const Step& command, Agent* agent, const std::function<void()>& on_ok) {
    if (command.verb == "explain") {
        explain(command.words);
    } else if (command.verb == "rolling-restart") {
        rolling_restart_.emplace(world_, servers_named(command.words, world_), report_);
    } else if (command.verb == "check") {
        ++waiting_;
        checks_.emplace_back(
            world_, [=, this, asked = world_.now](const cli::NagiosResult& result) {
                --waiting_;
                tell("check", result.text.substr(0, result.text.find(" - ")), asked);
                if (result.status == 0) on_ok();
            });
    } else if (!agent) {
        tell(command.verb, "the agent does not run", world_.now);
    } else if (command.verb == "roll") {
        roll_.emplace(world_, *agent, servers_named(command.words, world_), report_);
    } else if (command.verb == "picture" && command.lasts) {
        looks_until_ = world_.now + *command.lasts;
    } else if (command.verb == "picture") {
        tell("picture", describe_picture(picture_in(*agent->snapshot()), !command.words.empty()),
             world_.now);
    } else if (command.verb == "status") {
        tell("status", agent->snapshot()->clusters.front().health.sentence, world_.now);
    } else if (command.verb == "changes") {
        for (auto& text : describe_changes(agent->snapshot()->clusters.front(), command.words))
            tell("changes", std::move(text), world_.now);
    } else if (command.verb == "maintenance") {
        begin_window(command, *agent);
    } else if (command.verb == "windows") {
        tell("windows", fmt::format("{} open", agent->snapshot()->maintenance.size()), world_.now);
    } else if (command.verb == "accept-loss") {
        agent->accept_loss();
    } else {
        ask_whether_may_stop(command.words, *agent);
    }
}

void Operator::step(Agent* agent) {
    if (waiting_ == 0) checks_.clear();
    for (auto& check : checks_) check.step();
    if (rolling_restart_ && agent) rolling_restart_->step(*agent);
    if (looks_until_ && agent) look_at_picture(*agent);
}

void Operator::leave_agent() {
    if (waiting_ > std::ssize(checks_))
        throw std::runtime_error("the agent ends before ok-to-stop has its answer");
    if (roll_ && !roll_->is_over()) throw std::runtime_error("the agent ends before roll does");
    roll_.reset();
    questions_.clear();
}

void Operator::tell(std::string kind, std::string text, Time asked) {
    report_.tell(world_.now, fmt::format("{}: {}", kind, text));
    report_.outcomes.push_back({std::move(kind), std::move(text), asked});
}

void Operator::look_at_picture(const Agent& agent) {
    if (world_.now % 500ms == 0ms) ever_red_.merge(red_in(picture_in(*agent.snapshot())));
    if (world_.now < *looks_until_) return;
    tell("ever red", ever_red_.empty() ? "nothing" : fmt::to_string(fmt::join(ever_red_, ", ")),
         *std::exchange(looks_until_, {}));
    ever_red_.clear();
}

void Operator::explain(const Words& alerts) {
    for (const auto& [name, alert] : alertmanager_.alerts()) {
        if (alert.fires() && (alerts.empty() || std::ranges::count(alerts, alert.key.name) > 0))
            tell(name, alert.description, world_.now);
    }
}

void Operator::begin_window(const Step& command, Agent& agent) {
    const auto length = command.lasts.value_or(1h);
    auto query = fmt::format("by=alice&reason=upgrade&for={}ms", length.count());
    auto names = command.words;
    if (std::erase(names, "--until-back") > 0) query += "&until-back=true";
    for (auto* server : servers_named(names, world_)) {
        query += "&node=" + agent.label_of(*server);
        server->window_until = world_.now + length;
    }
    report_.tell(world_.now, "maintenance: " + query);
    agent.begin_window(query);
}

/// A word such as `--accept=failover` is a flag of the command. The others name servers.
void Operator::ask_whether_may_stop(const Words& words, Agent& agent) {
    Words query;
    for (const auto& word : words) {
        if (word.starts_with("--")) {
            query.push_back(word.substr(2));
            continue;
        }
        for (const auto* server : servers_named({word}, world_))
            query.push_back("node=" + agent.label_of(*server));
    }
    const auto take = [=, this, asked = world_.now](const stopping::Answer& answer) {
        std::string text(name_of(answer.outcome()));
        for (const auto& objection : answer.objections)
            text += (&objection == &answer.objections.front() ? ". " : " ") + objection.problem;
        --waiting_;
        tell(fmt::format("ok-to-stop {}", fmt::join(words, " ")), text, asked);
    };
    ++waiting_;
    questions_.push_back(
        agent.ask_whether_may_stop(fmt::format("{}", fmt::join(query, "&")), take));
}

}  // namespace druidwatch::simulation
