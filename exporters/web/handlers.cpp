#include "exporters/web/handlers.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>
#include <boost/url/pct_string_view.hpp>
#include <fmt/ranges.h>

#include "base/embedded.hpp"
#include "config/load.hpp"
#include "exporters/web/api/history_json.hpp"
#include "exporters/web/api/history_query.hpp"
#include "exporters/web/api/node_json.hpp"
#include "exporters/web/history_lookup.hpp"
#include "exporters/web/reload_requests.hpp"

namespace druidwatch::exporters {
namespace {

Response not_yet() { return error_response(503, "nothing has been watched yet"); }

Response response_of(const EmbeddedFile& file, std::string_view content_type) {
    return {
        .content_type = std::string(content_type),
        .body = std::string(file.body),
        .headers = {{"Cache-Control", "no-cache"}, {"ETag", fmt::format("W/\"{}\"", file.hash)}}};
}

Response page_file(std::string_view name, std::string_view content_type) {
    const auto file = std::ranges::find(embedded_page(), name, &EmbeddedFile::name);
    if (file == embedded_page().end()) return error_response(404, "the page has no such file");
    return response_of(*file, content_type);
}

/// nullopt if the percent-encoding is not valid.
std::optional<std::string> decoded(std::string_view text) {
    const auto encoded = boost::urls::make_pct_string_view(text);
    if (!encoded) return {};
    std::string plain;
    encoded->decode({}, boost::urls::string_token::assign_to(plain));
    return plain;
}

Response event_stream(EventForm form) {
    return {.content_type = "text/event-stream",
            .headers = {{"Cache-Control", "no-store"}, {"X-Accel-Buffering", "no"}},
            .event_stream = form};
}

boost::asio::awaitable<Response> reloaded(const ReloadRequests& requests) {
    const auto errors = co_await requests.ask();
    std::string said;
    for (const auto& error : errors) said += error + "\n";
    co_return errors.empty() ? text_response(200, "The new configuration is in use.\n")
                             : text_response(500, std::move(said));
}

}  // namespace

Response page(const Request&, const Context&, std::string_view) {
    auto response = page_file("index.html", "text/html; charset=utf-8");
    response.headers.emplace_back("Content-Security-Policy",
                                  "default-src 'none'; script-src 'self'; style-src 'self'; "
                                  "connect-src 'self'; img-src data:; base-uri 'none'; "
                                  "form-action 'none'; frame-ancestors 'self'");
    response.headers.emplace_back("Referrer-Policy", "no-referrer");
    return response;
}

Response page_style(const Request&, const Context&, std::string_view) {
    return page_file("page.css", "text/css; charset=utf-8");
}

Response page_script(const Request&, const Context&, std::string_view name) {
    return page_file(name.empty() ? "page.js" : fmt::format("modules/{}", name),
                     "text/javascript; charset=utf-8");
}

Response runbook_style(const Request&, const Context&, std::string_view) {
    return page_file("runbook.css", "text/css; charset=utf-8");
}

Response healthy(const Request&, const Context& context, std::string_view) {
    if (!context.is_too_old()) return text_response(200, "druidwatch is healthy.\n");
    const auto age = context.now.mono - context.snapshot->taken.mono;
    return text_response(503, fmt::format("druidwatch stopped watching {} ago.\n", human(age)));
}

Response ready(const Request&, const Context& context, std::string_view) {
    if (!context.snapshot) return text_response(503, "druidwatch has not begun to watch.\n");
    for (const auto& cluster : context.snapshot->clusters) {
        if (cluster.complete) continue;
        return text_response(503, fmt::format("druidwatch has not yet asked everything of {}.\n",
                                              cluster.view.name));
    }
    return text_response(200, "druidwatch is ready.\n");
}

Response verdict_as_status(const Request& request, const Context& context, std::string_view path) {
    if (!context.snapshot) return ready(request, context, {});
    if (context.is_too_old()) return healthy(request, context, {});
    const auto slash = std::min(path.find('/'), path.size());
    const auto name = decoded(path.substr(0, slash)).value_or("");
    const auto part_name = path.substr(std::min(slash + 1, path.size()));
    for (const auto& cluster : context.snapshot->clusters) {
        if (cluster.view.name != name) continue;
        const auto& parts = cluster.health.parts;
        const auto& sentence = cluster.health.sentence;
        if (part_name.empty())
            return text_response(cluster.health.is_healthy == true ? 200 : 503, sentence + "\n");
        const auto part = std::ranges::find(parts, part_name, &watch::Part::name);
        if (part == parts.end())
            return error_response(
                404,
                fmt::format("a cluster has the parts {}",
                            fmt::join(parts | std::views::transform(&watch::Part::name), ", ")));
        return text_response(
            part->state == watch::PartState::proved ? 200 : 503,
            fmt::format("{}: {}\n{}\n", part_name, name_of(part->state), sentence));
    }
    return error_response(404, fmt::format("no cluster is called {}", name));
}

Response clusters(const Request&, const Context& context, std::string_view) {
    return context.snapshot ? json_response(clusters_document(*context.snapshot)) : not_yet();
}

Response one_cluster(const Request&, const Context& context, std::string_view name) {
    if (!context.snapshot) return not_yet();
    const auto cluster = decoded(name);
    if (!cluster) return error_response(404, fmt::format("no cluster can be called {}", name));
    auto document = cluster_document(*context.snapshot, *cluster);
    if (!document) return error_response(404, fmt::format("no cluster is called {}", *cluster));
    return json_response(std::move(*document));
}

Response one_node(const Request& request, const Context& context, std::string_view path) {
    if (!context.snapshot) return not_yet();
    constexpr std::string_view between = "/nodes/";
    const auto at = path.find(between);
    if (at == std::string_view::npos) {
        return error_response(404, fmt::format("a cluster has no {}", path));
    }
    const auto cluster = decoded(path.substr(0, at));
    const auto node = decoded(path.substr(at + between.size()));
    auto document = cluster && node
                        ? node_document(*context.snapshot, *cluster, *node, request.user)
                        : std::optional<std::string>{};
    if (!document)
        return error_response(404, fmt::format("the agent does not watch this node: {}", path));
    return json_response(std::move(*document));
}

Response alerts(const Request&, const Context& context, std::string_view) {
    return context.snapshot ? json_response(alerts_document(*context.snapshot, context.links))
                            : not_yet();
}

Response whole_state(const Request&, const Context& context, std::string_view) {
    return context.snapshot
               ? json_response(whole_document(*context.snapshot, context.links, Passed::counted))
               : not_yet();
}

Response history_of(const Request& request, const Context& context, std::string_view) {
    const auto query = read_history_query(request.query(), context.now.wall);
    if (!query) return error_response(400, query.error());
    return from_history(context, [wanted = *query](const history::HistoryWriter& archive) {
        const auto found = archive.find(wanted);
        return json_response(boost::json::serialize(history_json(wanted, found, archive.status())));
    });
}

Response configuration(const Request&, const Context& context, std::string_view) {
    if (!context.snapshot || !context.snapshot->config) return not_yet();
    return text_response(200, config::config_as_yaml(*context.snapshot->config));
}

Response reload(const Request&, const Context& context, std::string_view) {
    if (!context.reload) return error_response(503, "nothing is reloaded here");
    return {.later = [&requests = *context.reload] { return reloaded(requests); }};
}

Response events(const Request&, const Context&, std::string_view) {
    return event_stream(EventForm::documents);
}

Response changes(const Request&, const Context&, std::string_view) {
    return event_stream(EventForm::changes);
}

Response api_description(const Request&, const Context&, std::string_view) {
    return response_of(embedded_api().front(), "application/json");
}

Response moved_to(std::string location) {
    auto response = text_response(308, fmt::format("It is at {}\n", location));
    response.headers.emplace_back("Location", std::move(location));
    return response;
}

}  // namespace druidwatch::exporters
