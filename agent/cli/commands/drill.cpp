#include "cli/drill/drill.hpp"

#include <cstdio>
#include <optional>

#include <fmt/format.h>

#include "cli/api_client/agent_api.hpp"
#include "cli/api_client/reading.hpp"
#include "cli/commands/commands.hpp"
#include "cli/report/report_text.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

constexpr milliseconds pause_between_requests{250};

std::optional<boost::json::array> read_incidents(std::string_view document) {
    try {
        auto incidents = parse_answer(document).at("incidents").as_array();
        incidents_text(incidents);  // throws now, and not at the end of the drill
        return incidents;
    } catch (const std::exception&) {
        return {};
    }
}

net::Task<void> look_again(AgentApi& agent, Drill& drill, const std::string& from) {
    const auto view = co_await agent.view();
    if (!view) {
        drill.count_missing_answer();
        co_return;
    }
    drill.take_view(*view);
    const auto answer = co_await agent.get("/api/v1/incidents?from=" + from);
    if (auto incidents = answer ? read_incidents(*answer) : std::nullopt)
        drill.take_incidents(*std::move(incidents));
    const auto document = co_await agent.get("/api/v1/history?limit=5000&from=" + from);
    if (!document) co_return;
    if (const auto events = read_history(*document)) drill.take_events(*events);
}

net::Task<void> run_drill(net::Loop& loop, AgentApi& agent, std::optional<Drill>& drill) {
    const auto first = co_await agent.view();
    if (!first) {
        print_message(first.error());
        loop.stop();
        co_return;
    }
    drill.emplace(*first);
    const auto from = rfc3339(drill->report().began);
    print_message(
        fmt::format("{} watches: break something now, repair it, and wait. Ctrl-C ends the drill.",
                    first->agent));
    while (!drill->over()) {
        co_await loop.wheel().sleep_until(loop.in(pause_between_requests));
        co_await look_again(agent, *drill, from);
        for (const auto& line : drill->take_news()) print_message(line);
    }
    loop.stop();
}

net::Task<void> stop_after(net::Loop& loop, milliseconds timeout) {
    co_await loop.wheel().sleep_until(loop.in(timeout));
    loop.stop();
}

}  // namespace

int drill(const Options& options) {
    std::optional<Drill> drill;
    ask_agent(options, [&](net::Loop& loop, AgentApi& agent) {
        loop.spawn(stop_after(loop, options.timeout.value_or(10min)));
        return run_drill(loop, agent, drill);
    });
    if (!drill) return 3;
    const auto report = drill->report();
    fmt::print("{}",
               options.format == OutputFormat::json ? drill_json(report) : drill_text(report));
    return exit_status(report);
}

}  // namespace druidwatch::cli
