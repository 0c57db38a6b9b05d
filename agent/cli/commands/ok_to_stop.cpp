#include <boost/json/serialize.hpp>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/utf8.hpp"
#include "cli/api_client/agent_api.hpp"
#include "cli/cluster_access.hpp"
#include "cli/commands/commands.hpp"
#include "cli/default_config.hpp"
#include "cli/first_view.hpp"
#include "cli/startup.hpp"
#include "cli/terminal.hpp"
#include "cluster/all_checks.hpp"
#include "net/loop/loop.hpp"
#include "stopping/adviser.hpp"

namespace druidwatch::cli {

namespace {

using Document = boost::json::object;

/// Whether each node that runs has been asked all that a stop depends on.
bool is_asked_for_stop(const watch::Snapshot& seen) {
    const auto was_asked = [](const cluster::Router& one) {
        return one.query.newest() && one.brokers.newest();
    };
    return std::ranges::all_of(seen.clusters, [&](const watch::ClusterSnapshot& one) {
        const auto& druid = one.view.druid;
        return are_parts_known(one, seen.taken.mono) &&
               (!druid || (druid->names_compared && druid->knows_all_masters &&
                           std::ranges::all_of(druid->routers, was_asked)));
    });
}

Document unknown_because(std::string why, bool is_final) {
    return stopping::json_of({.objections = {{.outcome = stopping::Outcome::unknown,
                                              .problem = std::move(why),
                                              .is_final = is_final}}});
}

/// Starts an agent for the clusters of the request. Returns the answer if that is not possible.
std::optional<Document> watch_clusters(const Options& options, ClusterAccess& access) {
    auto startup = prepare(options, &access);
    if (!startup) return unknown_because(startup.error().front(), true);
    if (options.cluster_name)
        std::erase_if(startup->config.clusters,
                      [&](const auto& one) { return one.name != options.cluster_name; });
    access.look(*startup, watch::Purpose::command, is_asked_for_stop);
    return {};
}

Document ask_clusters(const Options& options, ClusterAccess& access) {
    return json_of(
        access.await(access.adviser().advise(*stopping::parse_request(options.stop_query))));
}

net::Task<void> get_advice(net::Loop& loop, AgentApi& agent, const Options& options,
                           Document& into) {
    const auto body = co_await agent.get("/api/v1/ok-to-stop?" + options.stop_query,
                                         options.timeout.value_or(stopping::longest_reading + 10s));
    auto read = parse_json(body.value_or(""));
    auto* fields = read.if_object();
    const bool is_advice = fields && (*fields)["exit_status"].is_int64() &&
                           (*fields)["text"].is_string() && (*fields)["final"].is_bool();
    into = is_advice
               ? *fields
               : unknown_because(body ? options.url + " is no agent of druidwatch." : body.error(),
                                 false);
    loop.stop();
}

Document ask_running_agent(const Options& options) {
    auto document = unknown_because("The agent has not answered.", true);
    ask_agent(options, [&](net::Loop& loop, AgentApi& agent) {
        return get_advice(loop, agent, options, document);
    });
    return document;
}

void print_advice(std::FILE* to, const Document& document) {
    for (std::string_view rest = document.at("text").as_string(); !rest.empty();)
        fmt::print(to, "{}\n", without_control_characters(take_line(rest)));
}

}  // namespace

int ok_to_stop(const Options& options) {
    if (!options.has_url) report_default_config(options);
    const auto deadline = system_now().mono + options.wait;
    ClusterAccess access(options);
    const auto mistake = options.has_url ? std::nullopt : watch_clusters(options, access);
    auto document = mistake.value_or(Document());
    for (boost::json::value shown; !mistake;) {
        document = options.has_url ? ask_running_agent(options) : ask_clusters(options, access);
        const auto now = system_now().mono;
        if (document.at("final").as_bool() || now >= deadline) break;
        if (std::exchange(shown, document.at("text")) != document.at("text"))
            print_advice(stderr, document);
        access.sleep_until(std::min(deadline, now + 1s));
    }
    if (options.format == OutputFormat::json) {
        fmt::print("{}\n", as_utf8(serialize(document)));
    } else {
        print_advice(stdout, document);
    }
    return static_cast<int>(document.at("exit_status").as_int64());
}

}  // namespace druidwatch::cli
