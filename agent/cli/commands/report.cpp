#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "cli/api_client/agent_api.hpp"
#include "cli/api_client/reading.hpp"
#include "cli/commands/commands.hpp"
#include "cli/report/report_text.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

using ReportOrError = std::expected<std::string, std::string>;

constexpr milliseconds report_awaited = 1min;

std::string report_query(const Options& options, std::optional<WallTime> from,
                         std::optional<WallTime> to) {
    std::string query;
    if (from) query += "&from=" + rfc3339(*from);
    if (to) query += "&to=" + rfc3339(*to);
    if (options.cluster_name) query += "&cluster=" + *options.cluster_name;
    if (options.objective > 0) query += fmt::format("&objective={}", options.objective);
    return query.empty() ? query : "?" + query.substr(1);
}

net::Task<ReportOrError> report_of_period(AgentApi& agent, const Options& options) {
    const auto answer = co_await agent.get(
        "/api/v1/availability" + report_query(options, options.from, options.to), report_awaited);
    if (!answer) co_return answer;
    const auto availability = parse_answer(*answer).as_object();
    const auto same_period =
        report_query(options, time_of(availability, "from"), time_of(availability, "to"));
    const auto* form = options.format == OutputFormat::json ? "" : "&brief=true";
    auto incidents = co_await agent.get("/api/v1/incidents" + same_period + form, report_awaited);
    if (!incidents) co_return incidents;
    if (options.format == OutputFormat::json) {
        incidents->insert(1, fmt::format(R"("accuracy":{},"clusters":{},)",
                                         serialize(availability.at("accuracy")),
                                         serialize(availability.at("clusters"))));
        co_return incidents;
    }
    const auto parsed = parse_answer(std::exchange(*incidents, {}));
    co_return availability_text(availability, options.format) +
        incident_list_text(parsed.as_object(), options.format);
}

net::Task<ReportOrError> report_of_incident(AgentApi& agent, const Options& options) {
    auto answer = co_await agent.get("/api/v1/incidents/" + options.incident, report_awaited);
    if (!answer || options.format == OutputFormat::json) co_return answer;
    co_return incident_text(parse_answer(*answer).as_object(), options.format);
}

net::Task<void> print_report(net::Loop& loop, AgentApi& agent, const Options& options,
                             int& result) {
    const auto make = options.incident.empty() ? report_of_period : report_of_incident;
    try {
        const auto text = co_await make(agent, options);
        if (!text) {
            print_message(text.error());
        } else if (options.format == OutputFormat::json) {
            std::puts(without_control_characters(*text).c_str());
        } else {
            fmt::print("{}\n", trimmed(*text));
        }
        result = text ? 0 : 1;
    } catch (const std::exception& error) {
        print_message(fmt::format("{}: the answer is not a report: {}", options.url, error.what()));
    }
    loop.stop();
}

}  // namespace

int report(const Options& options) {
    int result = 1;
    ask_agent(options, [&](net::Loop& loop, AgentApi& agent) {
        return print_report(loop, agent, options, result);
    });
    return result;
}

}  // namespace druidwatch::cli
