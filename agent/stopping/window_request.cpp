#include "stopping/window_request.hpp"

#include <regex>

#include <boost/url/parse_query.hpp>
#include <fmt/ranges.h>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "config/maintenance.hpp"
#include "config/yaml/nearest.hpp"
#include "watch/agent.hpp"

namespace druidwatch::stopping {
namespace {

using Action = WindowRequest::Action;
using config::Complaint;
using config::Parsed;

/// Takes the name with or without DruidHa.
Parsed<std::string> parse_alert(std::string_view text) {
    std::vector<std::string_view> names;
    for (const auto& row : invariants::catalog()) names.push_back(row.id.name);
    for (const auto& one : invariants::agent_alerts()) {
        if (one.sent_by_agent && one.severity != invariants::Severity::none)
            names.push_back(one.name);
    }
    const auto prefix = invariants::alert_name("");
    const auto name = text.substr(text.starts_with(prefix) ? prefix.size() : 0);
    if (std::ranges::count(names, name) > 0) return invariants::alert_name(name);
    const auto meant = config::nearest(name, names);
    return std::unexpected(Complaint{
        fmt::format("no window can cover `{}`", text),
        meant ? fmt::format("did you mean {}?", *meant) : "`druidwatch runbook` lists the alerts"});
}

/// People type "1h 30 min" into the page.
std::string without_words(std::string_view duration) {
    static const std::regex unit(
        R"(\s*(?:(s)ec(?:ond)?s?|(m)in(?:ute)?s?|(h)ours?|(d)ays?)\s*|\s+(?=\D)|^\s+|\s+$|([a-z])\s+)");
    return std::regex_replace(std::string(duration), unit, "$1$2$3$4$5");
}

Parsed<std::string> parse_author(std::string_view text) {
    constexpr std::size_t longest = 64;
    return without_control_characters(text.substr(0, longest));
}

/// Returns what is wrong with the parameter; else an empty text.
std::string add_parameter(WindowRequest& request, const std::string& key,
                          const std::string& value) {
    const auto read = [&](auto parse, auto& into) {
        auto parsed = parse(value);
        if (!parsed)
            return fmt::format("{}: {}: {}", key, parsed.error().message, parsed.error().remedy);
        into = *std::move(parsed);
        return std::string();
    };
    if (key == "alert") return read(parse_alert, request.alert);
    if (key == "for") return read(parse_length, request.length);
    if (key == "reason") return read(config::parse_reason, request.reason);
    if (key == "by") return read(parse_author, request.author);
    if (key == "until-back" || key == "all") {
        (key == "all" ? request.ends_all : request.until_back) = value == "true";
        return value == "true" || value == "false" ? "" : key + ": write true or false";
    }
    if (key == "node" || key == "host" || key == "zone" || key == "cluster")
        return add_to_request(request.nodes, key, value);
    return fmt::format("unknown parameter `{}`", key);
}

/// Says where an open window of this name comes from, if no command at this agent has set it.
std::string why_none_has_ended(const std::string& name, const watch::Snapshot& snapshot) {
    for (const auto& window : snapshot.maintenance) {
        if (title_of(window) != name && id_of(window) != name) continue;
        if (!window.peer.empty())
            return fmt::format("The agent {} has this window. End it there.", window.peer);
        return "This window is in the configuration. Remove it there, and reload the agent.";
    }
    return fmt::format(
        "No window is open for {}. `druidwatch maintenance` lists the windows with their ids.",
        name);
}

}  // namespace

Parsed<milliseconds> parse_length(std::string_view text) {
    constexpr auto longest = alerting::CommandWindows::longest;
    const auto length = config::parse_duration(without_words(text.substr(0, 100)));
    if (!length)
        return std::unexpected(Complaint{fmt::format("`{}` is not a duration", text),
                                         "write a time such as 30m, 1h 30m or 2d"});
    if (*length >= 1s && *length <= longest) return length;
    return std::unexpected(
        Complaint{fmt::format("a window can't last for {}", text),
                  fmt::format("write a time from 1s to {} days", longest / 24h)});
}

std::string WindowRequest::title() const {
    constexpr std::size_t longest = 500;
    auto names = nodes.nodes;
    for (const auto& host : nodes.hosts) names.push_back("host " + host);
    for (const auto& zone : nodes.zones) names.push_back("zone " + zone);
    sort_without_doubles(names);
    auto text = fmt::format("{}", fmt::join(names, ", "));
    if (text.size() > longest)
        text = fmt::format("{} and {} more", names.front().substr(0, longest), names.size() - 1);
    if (!alert.empty()) text = alert + (text.empty() ? "" : " of " + text);
    if (!nodes.cluster.empty()) text += (text.empty() ? "cluster " : " in ") + nodes.cluster;
    return without_control_characters(text);
}

std::expected<WindowRequest, std::string> parse_window_request(std::string_view query,
                                                               Action action) {
    const auto parameters = boost::urls::parse_query(query);
    if (!parameters) return std::unexpected("the query can't be read");
    boost::urls::encoding_opts as_in_forms;
    as_in_forms.space_as_plus = true;
    WindowRequest request;
    for (const auto& parameter : *parameters) {
        if (parameter.key.empty()) continue;
        const auto wrong =
            add_parameter(request, parameter.key.decode(), parameter.value.decode(as_in_forms));
        if (!wrong.empty()) return std::unexpected(wrong);
    }
    if (request.ends_all && (action != Action::end || !request.title().empty()))
        return std::unexpected("`all` ends all windows: write only --end --all");
    if (request.until_back && (action != Action::begin || !request.nodes.names_nodes()))
        return std::unexpected(
            "`until-back` begins a window for nodes: name a node, a host or a zone");
    if (request.until_back && request.length == 0ms) request.length = 1h;
    if (action == Action::accept_loss) {
        if (!request.nodes.names_nodes() && request.alert.empty() && request.length == 0ms)
            return request;
        return std::unexpected(
            "a loss is accepted for a whole cluster, and has no end: give only the cluster and a "
            "reason");
    }
    if (request.title().empty() && !request.ends_all)
        return std::unexpected("name a node, a host, a zone, an alert or a cluster");
    if (action == Action::begin && request.length == 0ms)
        return std::unexpected("a window needs an end: give `for`, such as --for=30m");
    if (action == Action::end && (request.length > 0ms || !request.reason.empty()))
        return std::unexpected("the end of a window takes neither `for` nor `reason`");
    return request;
}

net::Task<ChangedWindows> begin_window(WindowRequest request, Adviser& adviser, watch::Agent& agent,
                                       net::Loop& loop) {
    auto found = co_await adviser.find_nodes(request.nodes);
    if (!found) co_return std::unexpected(std::move(found.error()));
    if (request.nodes.names_nodes() && found->nodes.empty()) co_return alerting::Windows();
    if (request.until_back && found->cluster.empty())
        co_return std::unexpected("These nodes are of several clusters. Add --cluster.name.");
    if (request.until_back && found->restarted.empty())
        co_return std::unexpected(
            "The agent can't see when these nodes are back. Give only --for.");
    const WallTime now = floor<milliseconds>(loop.now().wall);  // as peers and the disk have it
    config::Maintenance window{.match = {},
                               .from = now,
                               .to = now + request.length,
                               .nodes = std::move(found->nodes),
                               .reason = request.reason,
                               .title = request.title(),
                               .author = request.author};
    if (request.until_back) window.awaited = std::move(found->restarted);
    if (!found->cluster.empty()) window.match["druid_cluster"] = found->cluster;
    if (!request.alert.empty()) window.match["alertname"] = request.alert;
    if (auto begun = agent.begin_window(window); !begun)
        co_return std::unexpected(std::move(begun.error()));
    co_return alerting::Windows{std::move(window)};
}

ChangedWindows end_windows(const WindowRequest& request, watch::Agent& agent,
                           const watch::Snapshot& snapshot) {
    auto ended = agent.end_windows(request.title(), request.author);
    if (ended.empty() && !request.ends_all)
        return std::unexpected(why_none_has_ended(request.title(), snapshot));
    return ended;
}

ChangedWindows accept_loss(const WindowRequest& request, watch::Agent& agent,
                           const config::Config& config, WallTime now) {
    std::vector<std::string> names;
    for (const auto& cluster : config.clusters) names.push_back(cluster.name);
    const auto name = choose_cluster(request.nodes.cluster, names);
    if (!name) return std::unexpected(name.error());
    const WallTime at = floor<milliseconds>(now);
    config::Maintenance acceptance{.match = {{"druid_cluster", *name}},
                                   .from = at,
                                   .to = at,
                                   .reason = request.reason,
                                   .title = "the loss in " + *name,
                                   .author = request.author,
                                   .accepts_loss = true};
    agent.accept_loss(acceptance);
    return alerting::Windows{std::move(acceptance)};
}

}  // namespace druidwatch::stopping
