#include "config/maintenance.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "base/json_fields.hpp"
#include "cli/api_client/agent_api.hpp"
#include "cli/api_client/reading.hpp"
#include "cli/commands/commands.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

using AgentAnswer = std::expected<std::string, std::string>;

net::Task<void> ask_about_windows(net::Loop& loop, AgentApi& agent, const Options& options,
                                  std::optional<AgentAnswer>& answer) {
    const auto& change = options.window_change;
    answer = co_await ask_as_operator(options, agent, change.empty() ? "GET" : "POST",
                                      "/api/v1/maintenance" + change);
    loop.stop();
}

std::vector<std::string> describe_acceptance(const boost::json::value& answer) {
    const auto acceptance = config::read_window(answer.at("acceptances").at(0));
    return {fmt::format("Accepted by {}: what is missing now in the cluster {} is gone on purpose.",
                        acceptance.author, cluster_of(acceptance)),
            "The agent and its peers end their alerts about the lost data.",
            "They forget the nodes that are away, unless the configuration lists them.",
            "A new loss raises an alert again."};
}

/// Throws if the answer is not that of an agent.
std::vector<std::string> describe_windows(const boost::json::value& answer,
                                          const std::string& change) {
    if (change.starts_with("/accept-loss")) return describe_acceptance(answer);
    const bool begins = change.starts_with("/begin");
    const auto* before = begins ? "Maintenance of " : "Ended: ";
    std::vector<std::string> lines;
    for (const auto& written : answer.at("windows").as_array()) {
        const auto window = config::read_window(written);
        lines.push_back(change.empty() ? fmt::format("{}  {}", id_of(window), describe(window))
                                       : before + describe(window));
        if (!begins) continue;
        if (!window.nodes.empty())
            lines.push_back(fmt::format("It covers what follows from stopping {}.",
                                        analysis::enumerate_some(window.nodes)));
        lines.push_back("To end it early: druidwatch maintenance --end " + id_of(window));
        if (!answer.at("survives_restart").as_bool() && string_at(answer, "storage_error").empty())
            lines.emplace_back("The agent stores nothing on disk, so its restart ends the window.");
    }
    if (lines.empty())
        lines.emplace_back(begins ? "No node runs there, so no window is needed."
                                  : "No maintenance window is open.");
    return lines;
}

}  // namespace

int maintenance(const Options& options) {
    std::optional<AgentAnswer> answer;
    ask_agent(options, [&](net::Loop& loop, AgentApi& agent) {
        return ask_about_windows(loop, agent, options, answer);
    });
    if (!answer) return 1;
    if (!answer->has_value()) {
        print_message(without_control_characters(answer->error()));
        return 1;
    }
    try {
        const auto parsed = parse_answer(**answer);
        auto lines = describe_windows(parsed, options.window_change);
        if (const auto why = string_at(parsed, "storage_error"); !why.empty())
            lines.push_back(fmt::format(
                "The agent can't use its disk, so its restart may undo the latest changes: {}",
                why));
        if (options.format == OutputFormat::json) lines = {**answer};
        for (const auto& line : lines) fmt::print("{}\n", without_control_characters(line));
        return 0;
    } catch (const std::exception&) {
        print_message(options.url + " is no agent of druidwatch");
        return 1;
    }
}

}  // namespace druidwatch::cli
