#include "alerting/webhooks/chat_message.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>

#include "alerting/webhooks/chat_lines.hpp"

namespace druidwatch::alerting {

namespace {

namespace json = boost::json;
using config::WebhookFormat;

std::string with_markup(const ChatLine& line, WebhookFormat chat) {
    const bool is_markdown = chat != WebhookFormat::slack && chat != WebhookFormat::google_chat;
    const std::string bold = is_markdown ? "**" : "*";
    auto text = line.bold.empty() ? line.plain : bold + line.bold + bold;
    if (!line.quoted.empty()) text += fmt::format("{}`{}`", text.empty() ? "" : " ", line.quoted);
    if (!line.link.url.empty())
        text += is_markdown ? fmt::format(" [{}]({})", line.link.title, line.link.url)
                            : fmt::format(" <{}|{}>", line.link.url, line.link.title);
    if (chat == WebhookFormat::slack) boost::replace_all(text, "&", "&amp;");
    return text;
}

/// Unlike a TextBlock, a TextRun has no Markdown (schema of Adaptive Cards 1.2).
json::array text_runs(const ChatLine& line) {
    json::array runs;
    const auto add = [&](const std::string& text, json::object run) {
        if (text.empty()) return;
        run["type"] = "TextRun";
        run["text"] = runs.empty() ? text : " " + text;
        runs.push_back(std::move(run));
    };
    add(line.bold, {{"weight", "Bolder"}});
    add(line.plain, {});
    add(line.quoted, {});
    if (!line.link.url.empty())
        add(line.link.title,
            {{"selectAction", {{"type", "Action.OpenUrl"}, {"url", line.link.url}}}});
    return runs;
}

json::object teams_message(const std::vector<ChatLine>& lines) {
    json::array body;
    for (const auto& line : lines) {
        if (auto runs = text_runs(line); !runs.empty())
            body.push_back({{"type", "RichTextBlock"}, {"inlines", std::move(runs)}});
    }
    json::array attachments;
    attachments.push_back(
        {{"contentType", "application/vnd.microsoft.card.adaptive"},
         {"content", {{"type", "AdaptiveCard"}, {"version", "1.2"}, {"body", std::move(body)}}}});
    return {{"type", "message"}, {"attachments", std::move(attachments)}};
}

}  // namespace

std::string chat_text(WebhookFormat chat, const Notification& message, const AgentLinks& links) {
    std::string text;
    for (const auto& line : chat_lines(message, links))
        text += (text.empty() ? "" : "\n") + with_markup(line, chat);
    return text;
}

json::object chat_message(WebhookFormat chat, const Notification& message,
                          const AgentLinks& links) {
    if (chat == WebhookFormat::teams) return teams_message(chat_lines(message, links));
    // Google Chat refuses every field that it does not know.
    return {{chat == WebhookFormat::discord ? "content" : "text", chat_text(chat, message, links)}};
}

}  // namespace druidwatch::alerting
