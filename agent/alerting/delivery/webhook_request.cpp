#include "alerting/delivery/webhook_request.hpp"

#include <ranges>

#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/secrets.hpp"
#include "base/url.hpp"
#include "base/utf8.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {

namespace {

namespace json = boost::json;

/// In Slack, <!channel> is a mention and <URL|text> is a link.
std::string for_slack(std::string_view text) {
    std::string escaped;
    for (const char& c : without_control_characters(text))
        escaped += c == '&'   ? "&amp;"
                   : c == '<' ? "&lt;"
                   : c == '>' ? "&gt;"
                              : std::string_view(&c, 1);
    return escaped;
}

std::string slack_text(const Alert& alert, const AgentLinks& links) {
    const auto& [cluster, tier, name, node] = alert.key;
    const bool has_ended = alert.state == AlertState::resolved;
    auto text = fmt::format("*[{}] {}: {}*{}{}\n", has_ended ? "RESOLVED" : "FIRING",
                            cluster.empty() ? "druidwatch" : cluster, alert.summary,
                            node.empty() ? "" : " ", for_slack(node));
    text +=
        fmt::format("{} {}: ", invariants::name_of(alert.severity), invariants::alert_name(name));
    if (has_ended) return text + "It has ended.";
    text +=
        fmt::format("{}\nSince {}", for_slack(alert.description), rfc3339(alert.violated_since));
    if (const auto url = annotations_of(alert, links)["runbook_url"]; !url.empty())
        text += fmt::format(". <{}|What to do>", for_slack(url));
    return text;
}

json::object slack_message(const Notification& message, const AgentLinks& links) {
    constexpr std::size_t most = 10;
    std::string text;
    for (const auto& alert : message.news | std::views::take(most))
        text += (text.empty() ? "" : "\n\n") + slack_text(alert, links);
    if (message.news.size() > most)
        text += fmt::format("\n\n<{}|And {} more>", links.external_url, message.news.size() - most);
    return {{"text", text}, {"unfurl_links", false}};
}

/// The labels or annotations that all alerts share.
json::object common(const json::array& alerts, std::string_view part) {
    json::object shared;
    for (const auto& field : alerts.front().at(part).as_object()) {
        const auto has_it = [&](const json::value& alert) {
            const auto* value = alert.at(part).as_object().if_contains(field.key());
            return value && *value == field.value();
        };
        if (std::ranges::all_of(alerts, has_it)) shared.insert(field);
    }
    return shared;
}

/// Version 4 of Alertmanager's `webhook_config`. The group is the cluster.
json::object alertmanager_message(const Notification& message, const AgentLinks& links,
                                  WallTime now) {
    json::array alerts;
    bool fires = false;
    for (const auto* list : {&message.news, &message.still_firing}) {
        for (const auto& alert : *list) {
            auto object = alert_object(alert, links, now);
            const auto fingerprint = std::hash<std::string>()(json::serialize(object["labels"]));
            object["fingerprint"] = fmt::format("{:016x}", fingerprint);
            object["status"] = name_of(alert.state);
            object.emplace("generatorURL", "");
            if (alert.state == AlertState::firing) {
                object["endsAt"] = "0001-01-01T00:00:00Z";
                fires = true;
            }
            alerts.push_back(std::move(object));
        }
    }
    json::object group;
    if (!message.cluster.empty()) group["druid_cluster"] = message.cluster;
    return {{"version", "4"},
            {"groupKey", "druidwatch/" + message.cluster},
            {"truncatedAlerts", 0},
            {"status", fires ? "firing" : "resolved"},
            {"receiver", "druidwatch"},
            {"groupLabels", group},
            {"commonLabels", common(alerts, "labels")},
            {"commonAnnotations", common(alerts, "annotations")},
            {"externalURL", links.external_url},
            {"alerts", alerts}};
}

}  // namespace

net::HttpRequest webhook_request(const WebhookTarget& target, const Notification& message,
                                 const AgentLinks& links, WallTime now) {
    const auto body = target.settings.format == config::WebhookFormat::slack
                          ? slack_message(message, links)
                          : alertmanager_message(message, links, now);
    return {.method = "POST",
            .url = target.url,
            .body = as_utf8(json::serialize(body)),
            .content_type = "application/json",
            .deadline = 10s,
            .credentials = target.credentials};
}

std::string webhook_error(const WebhookTarget& target, const Result<net::HttpResponse>& response) {
    if (!response) return response.error().answer;
    if (response->status / 100 == 2) return {};
    auto body = response->body;
    // Error pages quote the path, or parts of it.
    for (auto rest = path_of_url(target.url); !rest.empty();) {
        const auto part = rest.substr(1, rest.find_first_of("/?&=", 1) - 1);
        remove_secret(body, part);
        rest.remove_prefix(1 + part.size());
    }
    return failure_of_status(response->status, body).answer;
}

}  // namespace druidwatch::alerting
