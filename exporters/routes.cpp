#include "exporters/routes.hpp"

#include <algorithm>
#include <array>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/utf8.hpp"
#include "exporters/gzip.hpp"
#include "exporters/prometheus/routes.hpp"
#include "exporters/web/handlers.hpp"
#include "exporters/web/past_routes.hpp"
#include "exporters/web/report_routes.hpp"
#include "exporters/web/stop_adviser.hpp"
#include "exporters/web/window_routes.hpp"

namespace druidwatch::exporters {
namespace {

/// A path that the server answers, and the function that does it.
struct Route {
    /// {name} at the end stands for one segment of the path. Any other brace stands for all that
    /// follows.
    std::string_view path;
    Handler answer;
    std::string_view method = "GET";  ///< GET also allows HEAD
    bool has_past = false;            ///< it takes at=TIME
    bool is_private = false;          ///< a stranger at the port is refused
};

constexpr std::array all_routes{
    Route{"/", page},
    Route{"/page.css", page_style},
    Route{"/page.js", page_script},
    Route{"/modules/{name}", page_script},
    Route{"/runbook.css", runbook_style},
    Route{"/runbooks/", runbook_index},
    Route{"/runbooks/{path}", runbook},
    Route{"/metrics", metrics},
    Route{"/probe", probe},
    Route{"/sd/v1/targets", discovered},
    Route{"/health/{path}", verdict_as_status},
    Route{"/-/healthy", healthy},
    Route{"/-/ready", ready},
    Route{.path = "/-/reload", .answer = reload, .method = "POST", .is_private = true},
    Route{.path = "/config", .answer = configuration, .is_private = true},
    Route{.path = "/api/v1/clusters", .answer = clusters, .has_past = true},
    Route{.path = "/api/v1/clusters/{name}", .answer = one_cluster, .has_past = true},
    Route{.path = "/api/v1/clusters/{name}/nodes/{node}", .answer = one_node, .has_past = true},
    Route{.path = "/api/v1/alerts", .answer = alerts, .has_past = true},
    Route{.path = "/api/v1/state", .answer = whole_state, .has_past = true},
    Route{"/api/v1/ok-to-stop", ok_to_stop},
    Route{"/api/v1/maintenance", list_windows},
    Route{"/api/v1/maintenance/begin", begin_window, "POST"},
    Route{"/api/v1/maintenance/end", end_window, "POST"},
    Route{"/api/v1/maintenance/accept-loss", accept_loss, "POST"},
    Route{"/api/v1/roll", claim_cluster, "POST"},
    Route{"/api/v1/history", history_of},
    Route{"/api/v1/availability", availability},
    Route{"/api/v1/incidents", all_incidents},
    Route{"/api/v1/incidents/{name}", one_incident},
    Route{.path = "/api/v1/recording", .answer = recording, .is_private = true},
    Route{"/api/v1/events", events},
    Route{"/api/v1/changes", changes},
    Route{"/api/v1/openapi.json", api_description},
};

/// What stands for {name} or {path}; "" for a route without one; nullopt if the route does not
/// match.
std::optional<std::string_view> matched(const Route& route, std::string_view path) {
    const auto brace = route.path.find('{');
    if (brace == std::string_view::npos) {
        return path == route.path ? std::optional(std::string_view{}) : std::nullopt;
    }
    if (!path.starts_with(route.path.substr(0, brace))) return {};
    const auto name = path.substr(brace);
    const bool one_segment = route.path.ends_with("{name}");
    if (name.empty() || (one_segment && name.find('/') != name.npos)) return {};
    return name;
}

/// The relative path from `path` to `path` with a slash at its end: "runbooks/" for "/runbooks".
std::string with_slash(std::string_view path) {
    return fmt::format("{}/", path.substr(path.rfind('/') + 1));
}

bool is_stranger(const Request& request) {
    return !request.is_from_loopback && !request.is_from_administrator && request.user.empty() &&
           !request.has_verified_certificate;
}

Response refusal_of_stranger(std::string_view path) {
    return error_response(
        403, fmt::format("{} needs loopback or a login: send the request on the agent's host or in "
                         "its container, with localhost in the URL. Or give the agent "
                         "basic_auth_users with --web.config.file, and log in",
                         path));
}

Response route(const Request& request, const Context& context) {
    std::string_view path = request.target;
    path = path.substr(0, path.find('?'));
    if (!context.route_prefix.empty()) {
        if (path == context.route_prefix) return moved_to(with_slash(path));
        if (!path.starts_with(context.route_prefix + "/")) {
            return error_response(
                404, fmt::format("everything here is under {}/", context.route_prefix));
        }
        path.remove_prefix(context.route_prefix.size());
    }
    // Clients that were generated from the API's description may add a path to a server URL that
    // ends with a slash.
    while (path.starts_with("//")) path.remove_prefix(1);
    for (const auto& candidate : all_routes) {
        const auto name = matched(candidate, path);
        if (!name) continue;
        const bool reads = candidate.method == "GET";
        if (request.method == candidate.method || (reads && request.method == "HEAD")) {
            if (candidate.is_private && is_stranger(request)) return refusal_of_stranger(path);
            return candidate.has_past ? answer_as_of(candidate.answer, request, context, *name)
                                      : candidate.answer(request, context, *name);
        }
        auto response = error_response(405, request.method + " is not allowed here");
        response.headers.emplace_back("Allow", reads ? "GET, HEAD" : candidate.method);
        return response;
    }
    if (std::ranges::find(all_routes, fmt::format("{}/", path), &Route::path) != all_routes.end()) {
        return moved_to(with_slash(path));
    }
    return error_response(404, fmt::format("there is no {}", path));
}

void compress(Response& response, const Request& request) {
    constexpr std::size_t worth_it = 1024;
    if (response.event_stream || response.body.size() < worth_it) return;
    const auto vary = std::ranges::find(response.headers, "Vary", &Header::first);
    if (vary == response.headers.end())
        response.headers.emplace_back("Vary", "Accept-Encoding");
    else
        vary->second += ", Accept-Encoding";
    if (!accepts_gzip(request.accept_encoding)) return;
    // A browser fetches a file with a tag only once.
    const bool is_file = std::ranges::count(response.headers, "ETag", &Header::first) > 0;
    response.body = is_file ? gzip_tightly(response.body) : gzip(response.body);
    response.headers.emplace_back("Content-Encoding", "gzip");
}

void revalidate(Response& response, const Request& request) {
    const auto tag = std::ranges::find(response.headers, "ETag", &Header::first);
    if (tag == response.headers.end() || request.if_none_match != tag->second) return;
    response.status = 304;
    response.body.clear();
}

}  // namespace

Response respond(const Request& request, const Context& context) {
    auto response = route(request, context);
    return response.later ? response : finished(std::move(response), request);
}

Response finished(Response response, const Request& request) {
    response.headers.emplace_back("X-Content-Type-Options", "nosniff");
    if (response.is_binary) return response;
    response.body = as_utf8(std::move(response.body));
    revalidate(response, request);
    compress(response, request);
    return response;
}

Response error_response(int status, std::string_view what) {
    boost::json::array known;
    for (const auto& each : all_routes) known.emplace_back(each.path);
    const boost::json::object body{{"error", what}, {"routes", std::move(known)}};
    return {.status = status,
            .content_type = "application/json",
            .body = boost::json::serialize(body) + "\n"};
}

Response text_response(int status, std::string body) {
    return {.status = status,
            .content_type = "text/plain; charset=utf-8",
            .body = std::move(body),
            .headers = {{"Cache-Control", "no-store"}}};
}

Response json_response(std::string body) {
    return {.content_type = "application/json",
            .body = std::move(body),
            .headers = {{"Cache-Control", "no-store"}}};
}

std::string normal_prefix(std::string_view prefix) {
    while (prefix.ends_with('/')) prefix.remove_suffix(1);
    while (prefix.starts_with('/')) prefix.remove_prefix(1);
    return prefix.empty() ? std::string{} : fmt::format("/{}", prefix);
}

}  // namespace druidwatch::exporters
