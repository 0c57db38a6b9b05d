#include <ranges>
#include <set>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alerting/runbooks.hpp"
#include "base/text.hpp"
#include "cli/api_client/agent_api.hpp"
#include "cli/commands/commands.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

using RunbookNames = std::vector<std::string>;
using TextOrError = std::expected<std::string, std::string>;

std::string several_runbooks(const RunbookNames& names) {
    return fmt::format("several runbooks have this name: write one of {}", fmt::join(names, ", "));
}

/// The open alerts decide what the command line leaves open: the runbook, and the cluster.
TextOrError path_of_runbook(const AgentView& view, const RunbookNames& names,
                            const Options& options) {
    std::set<std::string> clusters;
    std::set<std::string> alerted;
    for (const auto& alert : view.alerts) {
        const auto its = alerting::runbooks_called(alert.tier + "/" + alert.name);
        if (!alert.is_open() || options.cluster_name.value_or(alert.cluster) != alert.cluster ||
            its.empty() ||
            std::ranges::count(names, alerting::find_runbook(its.front()),
                               alerting::find_runbook) == 0)
            continue;
        clusters.insert(alert.cluster);
        alerted.emplace(alerting::find_runbook(its.front())->name);
    }
    if (names.size() > 1 && alerted.size() != 1) return std::unexpected(several_runbooks(names));
    if (options.cluster_name) clusters = {*options.cluster_name};
    if (clusters.empty() && view.clusters.size() == 1) clusters = {view.clusters.front().name};
    if (clusters.size() != 1)
        return std::unexpected("the agent watches several clusters: name one with --cluster.name");
    return fmt::format("/runbooks/{}.md{}", names.size() == 1 ? names.front() : *alerted.begin(),
                       alerting::runbook_query(*clusters.begin()));
}

/// An agent calls itself by the name of its host, even if it listens only on loopback. The host in
/// `url` is known to work from here.
std::string with_agent_at(std::string text, const std::string& agent, const std::string& url) {
    const auto own = parse_endpoint(agent);
    const auto asked = endpoint_of_url(url);
    if (own && asked && own->port == asked->port)
        boost::replace_all(text, "://" + agent, "://" + to_string(*asked));
    return text;
}

net::Task<void> print_filled_runbook(net::Loop& loop, AgentApi& agent, const RunbookNames& names,
                                     const Options& options, int& status) {
    const auto view = co_await agent.view();
    auto text = view ? path_of_runbook(*view, names, options) : std::unexpected(view.error());
    if (text) text = co_await agent.get(*text);
    if (text) {
        text = with_agent_at(*text, view->agent, options.url);
        for (const auto line : std::views::split(trimmed(*text), '\n'))
            fmt::print("{}\n", without_control_characters({line.begin(), line.end()}));
        status = 0;
    } else {
        print_message(text.error());
    }
    loop.stop();
}

}  // namespace

int runbook(const Options& options) {
    const auto names = alerting::runbooks_called(options.runbook);
    if (names.empty()) {
        print_message(
            fmt::format("there is no runbook `{}`: write a name such as role/NoLeader. `druidwatch "
                        "runbook` lists all",
                        options.runbook));
        return 1;
    }
    if (options.has_url && names.front() != "README") {
        int status = 1;
        ask_agent(options, [&](net::Loop& loop, AgentApi& agent) {
            return print_filled_runbook(loop, agent, names, options, status);
        });
        return status;
    }
    if (names.size() > 1) {
        print_message(several_runbooks(names));
        return 1;
    }
    fmt::print("{}", alerting::without_marks(alerting::find_runbook(names.front())->body));
    return 0;
}

}  // namespace druidwatch::cli
