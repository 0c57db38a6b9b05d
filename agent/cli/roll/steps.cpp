#include "cli/roll/steps.hpp"

#include <algorithm>
#include <ranges>

#include <boost/algorithm/string/replace.hpp>
#include <boost/json/value_to.hpp>
#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"
#include "base/url.hpp"
#include "stopping/nodes.hpp"

namespace druidwatch::cli::rolling {
namespace {

std::vector<std::string> names_of(const std::vector<Node>& nodes) {
    const auto names = nodes | std::views::transform(&Node::name);
    return {names.begin(), names.end()};
}

Step read_step(const boost::json::value& planned, bool by_host) {
    Step step{boost::json::value_to<std::vector<Node>>(planned.at("restarts"))};
    if (by_host) step.host = step.nodes.at(0).host;
    for (const auto& objection : planned.at("objections").as_array())
        step.objections.emplace_back(objection.at("problem").as_string());
    return step;
}

/// Leaves out what the names don't select. The error has a name that no node has.
std::expected<void, std::string> select(Steps& steps, const std::vector<std::string>& names) {
    stopping::NodeNames wanted;
    for (const auto& name : names) wanted.add(name);
    stopping::NodeNames planned;
    const auto is_other = [&](const Node& node) {
        return !wanted.contains(node.name) && !wanted.contains(node.pod);
    };
    for (auto& step : steps) {
        for (const auto& node : step.nodes) {
            planned.add(node.name);
            planned.add(node.pod);
        }
        if (step.host.empty() || std::ranges::all_of(step.nodes, is_other))
            std::erase_if(step.nodes, is_other);
    }
    std::erase_if(steps, [](const Step& step) { return step.nodes.empty(); });
    for (const auto& name : names) {
        if (!planned.contains(name))
            return std::unexpected(fmt::format(
                "The plan has no node {}. `druidwatch roll --dry-run` lists the nodes.", name));
    }
    return {};
}

void begin_each_kind_with_one_node(Steps& steps) {
    std::set<std::string> kinds;
    for (auto step = steps.begin(); step != steps.end(); ++step) {
        if (!kinds.insert(step->nodes.front().kind).second || step->nodes.size() == 1) continue;
        auto first = *step;
        first.nodes.resize(1);
        step->nodes.erase(step->nodes.begin());
        step = steps.insert(step, std::move(first));
    }
}

std::string quoted_for_shell(const std::string& word) {
    const auto is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 ||
               std::string_view("-_./:=,@%+").contains(static_cast<char>(c));
    };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) return word;
    return "'" + boost::replace_all_copy(word, "'", R"('\'')") + "'";
}

}  // namespace

std::string parameter(std::string_view key, std::string_view value) {
    return fmt::format("&{}={}", key, url_encoded(value));
}

std::string Step::title() const {
    if (!host.empty()) return "host " + host;
    return nodes.front().kind + " " + analysis::enumerate_some(names_of(nodes));
}

std::string Step::query() const {
    if (!host.empty()) return parameter("host", host).substr(1);
    std::string text;
    for (const auto& node : nodes) text += parameter("node", node.name);
    return text.substr(1);
}

std::vector<Node> Step::nodes_of(std::string_view kind) const {
    auto found = nodes;
    std::erase_if(found, [&](const Node& node) { return node.kind != kind; });
    return found;
}

std::expected<Steps, std::string> read_steps(const boost::json::value& plan,
                                             const Settings& settings) {
    Steps steps;
    for (const auto& planned : plan.at("steps").as_array())
        steps.push_back(read_step(planned, settings.by_host));
    if (!settings.nodes.empty()) {
        if (const auto selected = select(steps, settings.nodes); !selected)
            return std::unexpected(selected.error());
    }
    if (steps.empty()) return std::unexpected("The cluster has no such node.");
    // A process chooses its own name, and a program would take this one for a flag.
    for (const auto& step : steps) {
        for (const auto& node : step.nodes) {
            if (node.name.starts_with('-') || node.host.starts_with('-'))
                return std::unexpected(fmt::format(
                    "The name of the node {} or of its host begins with a dash.", node.name));
        }
    }
    if (!settings.by_host) begin_each_kind_with_one_node(steps);
    return steps;
}

void put_leader_last(Steps& steps, const std::vector<std::string>& leaders) {
    const auto has_leader = [&](const Step& step) {
        return std::ranges::any_of(step.nodes, [&](const Node& node) {
            return std::ranges::count(leaders, node.name) > 0;
        });
    };
    const auto& first = steps.front();
    if (!has_leader(first)) return;
    const auto follower = std::ranges::find_if(steps, [&](const Step& step) {
        return !has_leader(step) && !step.is_postponed &&
               (!first.host.empty() || step.nodes.front().kind == first.nodes.front().kind);
    });
    if (follower != steps.end()) std::rotate(steps.begin(), follower, std::next(follower));
}

std::string describe(const Steps& steps, const Settings& settings) {
    std::string text;
    for (int number = 1; const auto& step : steps) {
        text += fmt::format("{:3}. {:10}  {}\n", number++,
                            settings.by_host ? step.host : step.nodes.front().kind,
                            fmt::join(names_of(step.nodes), " "));
        for (const auto& objection : step.objections)
            text += fmt::format("{:17}Now: {}\n", "", objection);
    }
    return text;
}

std::string command_for(const Steps& steps, const Settings& settings) {
    auto words = settings.lasting_flags;
    for (const auto& step : steps)
        std::ranges::copy(names_of(step.nodes), std::back_inserter(words));
    words.emplace_back("--");
    std::ranges::copy(settings.restart, std::back_inserter(words));
    return "druidwatch roll " + as_command_line(words);
}

std::string as_command_line(const Program& words) {
    return fmt::to_string(fmt::join(words | std::views::transform(quoted_for_shell), " "));
}

}  // namespace druidwatch::cli::rolling
