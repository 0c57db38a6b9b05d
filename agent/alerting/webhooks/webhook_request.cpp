#include "alerting/webhooks/webhook_request.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "alerting/webhooks/chat_message.hpp"
#include "base/answer_text.hpp"
#include "base/secrets.hpp"
#include "base/url.hpp"
#include "base/utf8.hpp"

namespace druidwatch::alerting {

namespace {

namespace json = boost::json;
using config::WebhookFormat;

/// A receiver may open a ticket before it answers. The agent gives it a minute for that.
constexpr milliseconds answer_awaited = 65s;
/// Of a message in Alertmanager's format. Express, for one, refuses JSON above 100 KB.
constexpr std::size_t max_json_bytes = 64 << 10;
constexpr seconds longest_retry_after = 1h;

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
    bool fires = message.left_out > 0;
    for (const auto* list : {&message.news, &message.still_firing}) {
        for (const auto& alert : *list) {
            auto object = alert_object(alert, links, now);
            object["labels"] = json::value_from(alert.labels);
            if (message.is_brief) {
                for (const auto* name : {"description", "message", "evidence"})
                    object["annotations"].as_object().erase(name);
            }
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
            {"truncatedAlerts", message.left_out},
            {"status", fires ? "firing" : "resolved"},
            {"receiver", "druidwatch"},
            {"groupLabels", group},
            {"commonLabels", common(alerts, "labels")},
            {"commonAnnotations", common(alerts, "annotations")},
            {"externalURL", links.external_url},
            {"alerts", alerts}};
}

/// Slack and Google Chat allow one message a second, and Discord 30 a minute in a channel.
milliseconds spacing_of(WebhookFormat format) {
    if (format == WebhookFormat::alertmanager) return 0ms;
    return format == WebhookFormat::discord ? 2100ms : 1100ms;
}

/// Without `wait=true`, Discord reports no error for a message that it has not saved.
std::string url_of(const WebhookTarget& target) {
    if (target.format() != WebhookFormat::discord || target.url.contains("wait="))
        return target.url;
    return target.url + (target.url.contains('?') ? "&" : "?") + "wait=true";
}

SendResult::Outcome outcome_of(Reason reason) {
    const bool may_have_arrived = is_disconnect(reason) || reason == Reason::timed_out ||
                                  reason == Reason::protocol || reason == Reason::too_large;
    return may_have_arrived ? SendResult::Outcome::uncertain : SendResult::Outcome::not_delivered;
}

SendResult::Outcome outcome_of(int status) {
    using enum SendResult::Outcome;
    if (status == 400 || status == 413 || status == 422) return content_refused;
    if (status == 429) return throttled;
    // A gateway answers 502 or 504 while the receiver behind it still works on the message.
    return status / 100 == 4 || status == 503 ? not_delivered : uncertain;
}

/// Error pages quote the secret path of the URL, or parts of it.
std::string without_parts_of(std::string_view url, std::string body) {
    for (auto rest = path_of_url(url); !rest.empty();) {
        const auto part = rest.substr(1, rest.find_first_of("/?&=", 1) - 1);
        remove_secret(body, part);
        rest.remove_prefix(1 + part.size());
    }
    return body;
}

}  // namespace

WebhookOutbox::Settings outbox_settings(const WebhookTarget& target, const AgentLinks& links) {
    const auto format = target.format();
    const bool is_chat = format != WebhookFormat::alertmanager;
    const auto fits = [=](const Notification& message) {
        if (is_chat) return chat_text(format, message, links).size() <= max_chat_bytes;
        return json::serialize(alertmanager_message(message, links, {})).size() <= max_json_bytes;
    };
    return {.least = invariants::parse_severity(target.settings.min_severity).value(),
            .sends_resolved = target.settings.send_resolved,
            .repeats_firing = !is_chat,
            .spacing = spacing_of(format),
            .fits = fits,
            .tells_incidents = is_chat,
            .reminds_after = is_chat ? target.settings.repeat_interval : 0ms,
            .match = target.settings.match};
}

net::HttpRequest webhook_request(const WebhookTarget& target, const Notification& message,
                                 const AgentLinks& links, WallTime now) {
    const auto body = target.format() == WebhookFormat::alertmanager
                          ? alertmanager_message(message, links, now)
                          : chat_message(target.format(), message, links);
    return {.method = "POST",
            .url = url_of(target),
            .body = as_utf8(json::serialize(body)),
            .content_type = "application/json",
            .deadline = answer_awaited,
            .new_connection = true,  // if a kept connection breaks, the client repeats the request
            .credentials = target.credentials,
            .needs_only_status = true};
}

net::HttpRequest largest_request(const WebhookTarget& target, Notification message,
                                 const AgentLinks& links, WallTime now) {
    if (target.format() == WebhookFormat::alertmanager) {
        // Spaces after the JSON mean nothing. More alerts could open more tickets.
        auto request = webhook_request(target, message, links, now);
        request.body.resize(std::max(request.body.size(), max_json_bytes), ' ');
        return request;
    }
    auto& filler = message.filler = "These dots make this message as long as the longest alert: ";
    for (auto size = chat_text(target.format(), message, links).size(); size < max_chat_bytes;
         ++size)
        filler += '.';
    return webhook_request(target, message, links, now);
}

SendResult result_of(const WebhookTarget& target, const Result<net::HttpResponse>& response) {
    if (!response)
        return {.outcome = outcome_of(response.error().reason), .error = response.error().answer};
    const int status = response->status;
    if (status / 100 == 2) return {};
    const auto text = status / 100 == 3 ? "is a redirect: check the URL and `follow_redirects`"
                                        : without_parts_of(target.url, response->body);
    return {outcome_of(status), std::min(response->retry_after, longest_retry_after),
            failure_of_status(status, text).answer};
}

}  // namespace druidwatch::alerting
