#include "alerting/runbooks.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "exporters/query_values.hpp"
#include "exporters/web/handlers.hpp"
#include "exporters/web/runbooks/filled_runbook.hpp"
#include "exporters/web/runbooks/markdown.hpp"

namespace druidwatch::exporters {
namespace {

constexpr std::string_view index_name = "README";

using alerting::find_runbook;

/// The title: "Runbooks" for "# Runbooks\n...".
std::string_view title_of(std::string_view text) {
    const auto line = text.substr(0, text.find('\n'));
    return line.substr(std::min(line.find_first_not_of("# "), line.size()));
}

/// Escapes text for HTML, between tags or in double quotes.
std::string escape_html(std::string_view text) {
    std::string html;
    for (const char c : text) {
        switch (c) {
            case '&':
                html += "&amp;";
                break;
            case '<':
                html += "&lt;";
                break;
            case '"':
                html += "&quot;";
                break;
            default:
                html += c;
        }
    }
    return html;
}

/// A runbook as it is served.
struct ServedRunbook {
    std::string_view name;
    std::string body;
    std::string cluster{};                     ///< for which it is filled in
    std::string query{};                       ///< of its own address
    std::set<std::string> offered_clusters{};  ///< in which its alert is open
};

/// The links in Prometheus's rules lead to any agent, and so name no cluster.
std::string offers_to_fill_in(const ServedRunbook& file) {
    std::string html;
    for (const auto& name : file.offered_clusters)
        html += fmt::format("<p><a href=\"{}\">Fill in the commands for the cluster {}</a></p>\n",
                            alerting::runbook_query(name), escape_html(name));
    return html;
}

/// `home` is the relative path from the page to the root: "../../".
std::string page_of(const ServedRunbook& file, std::string_view home) {
    const auto place = file.name.substr(file.name.rfind('/') + 1);
    // The commands of a runbook use the names of an example cluster. The index explains them.
    const auto jump =
        file.name == index_name
            ? std::string("<a href=\"#the-alerts\">The alerts</a>")
            : fmt::format("<a href=\"{}runbooks/#names-in-the-commands\">Names in the commands</a>",
                          home);
    return fmt::format(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
        "<meta name=\"color-scheme\" content=\"light dark\">\n<title>{title}</title>\n"
        "<link rel=\"icon\" href=\"data:,\">\n"
        "<link rel=\"stylesheet\" href=\"{home}page.css\">\n"
        "<link rel=\"stylesheet\" href=\"{home}runbook.css\">\n</head>\n<body>\n"
        "<header><a class=\"brand\" href=\"{home}\">druidwatch</a>"
        "<nav aria-label=\"Runbooks\"><ul><li><a "
        "href=\"{home}runbooks/\">Runbooks</a></li><li>{jump}</li></ul>"
        "</nav><a href=\"{place}.md{query}\">as text</a></header>\n"
        "<main class=\"runbook\">\n{body}</main>\n</body>\n</html>\n",
        fmt::arg("jump", jump), fmt::arg("title", escape_html(title_of(file.body))),
        fmt::arg("home", home), fmt::arg("place", escape_html(place)),
        fmt::arg("query", escape_html(file.query)),
        fmt::arg("body", offers_to_fill_in(file) +
                             html_of_markdown(file.body, alerting::runbook_query(file.cluster))));
}

/// Whether the client wants plain text. A browser names both text/plain and text/html, and gets
/// HTML.
bool wants_text(std::string_view accept) {
    return accept.find("text/plain") != accept.npos && accept.find("text/html") == accept.npos;
}

Response answer(const ServedRunbook& file, bool as_text, std::string_view home) {
    Response response{.content_type = "text/plain; charset=utf-8",
                      .headers = {{"Cache-Control", file.cluster.empty() ? "no-cache" : "no-store"},
                                  {"Vary", "Accept"}}};
    if (as_text) {
        response.body = file.body;
    } else {
        response.content_type = "text/html; charset=utf-8";
        response.body = page_of(file, home);
        response.headers.emplace_back(
            "Content-Security-Policy",
            "default-src 'none'; style-src 'self'; img-src data:; base-uri 'none'; "
            "form-action 'none'; frame-ancestors 'self'");
        response.headers.emplace_back("Referrer-Policy", "no-referrer");
    }
    response.headers.emplace_back(
        "ETag", fmt::format("W/\"{:x}\"", std::hash<std::string>()(response.body)));
    return response;
}

ServedRunbook as_written(const EmbeddedFile& file) { return {file.name, std::string(file.body)}; }

/// The worst open alert with this runbook; nullptr if there is none. An empty `tier` or `node` fits
/// all.
const alerting::Alert* open_alert_of(const watch::ClusterSnapshot& cluster,
                                     std::string_view runbook, std::string_view tier = {},
                                     std::string_view node = {}) {
    const alerting::Alert* found = nullptr;
    for (const auto& alert : cluster.alerts) {
        const auto& key = alert.key;
        const bool fits = alert.state != alerting::AlertState::resolved &&
                          (tier.empty() || tier == name_of(key.tier)) &&
                          (node.empty() || node == key.node) &&
                          invariants::runbook_of({key.tier, key.name}) == runbook;
        if (fits && (!found || (alert.is_violated() && !found->is_violated()))) found = &alert;
    }
    return found;
}

/// `folder` is that of the request's path. It may be a tier that shares the runbook with others.
Response answer_for_query(const EmbeddedFile& file, std::string_view folder, bool as_text,
                          const Request& request, const Context& context) {
    auto query = query_values(request.query());
    if (!query) return error_response(400, "the query can't be read: write ?cluster=NAME");
    const auto& name = (*query)["cluster"];
    if (!file.name.starts_with(folder)) query->try_emplace("tier", folder);
    auto served = as_written(file);
    const auto* snapshot = context.snapshot.get();
    if (!snapshot || !snapshot->config) return answer(served, as_text, "../../");
    for (std::size_t i = 0; i < snapshot->clusters.size(); ++i) {
        const auto& cluster = snapshot->clusters[i];
        if (name.empty() && open_alert_of(cluster, file.name))
            served.offered_clusters.insert(cluster.view.name);
        if (name != cluster.view.name) continue;
        const auto* alert = open_alert_of(cluster, file.name, (*query)["tier"], (*query)["node"]);
        served.body =
            filled_runbook(file.body, {*snapshot, cluster.view, snapshot->config->clusters[i],
                                       alert, context.now.mono, request.user});
        served.cluster = name;
        served.query = fmt::format("?{}", request.query());
    }
    if (served.cluster == name) return answer(served, as_text, "../../");
    if (as_text)
        return error_response(404, fmt::format("no cluster is called {}; without a cluster, you "
                                               "get the runbook with example names",
                                               name));
    served.body.insert(served.body.find('\n'),
                       "\n\n**This agent does not watch the cluster that the link names.** You see "
                       "example names.");
    auto page = answer(served, false, "../../");
    page.status = 404;
    return page;
}

}  // namespace

Response runbook_index(const Request& request, const Context&, std::string_view) {
    return answer(as_written(*find_runbook(index_name)), wants_text(request.accept), "../");
}

Response runbook(const Request& request, const Context& context, std::string_view path) {
    const bool named_text = path.ends_with(".md");
    if (named_text) path.remove_suffix(3);
    if (path == index_name) {
        if (!named_text) return moved_to("./");
        return answer(as_written(*find_runbook(index_name)), true, "../");
    }
    if (const auto* found = find_runbook(path))
        return answer_for_query(*found, path.substr(0, path.find('/')),
                                named_text || wants_text(request.accept), request, context);
    return error_response(404, fmt::format("there is no runbook {}; all are listed at {}/runbooks/",
                                           path, context.route_prefix));
}

}  // namespace druidwatch::exporters
