#include "alerting/webhooks/chat_message.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>

#include "alerting/runbooks.hpp"
#include "base/utf8.hpp"

namespace druidwatch::alerting {

namespace {

namespace json = boost::json;
using config::WebhookFormat;

/// One line of a message, without markup. Each part may be empty.
struct ChatLine {
    std::string bold{};
    std::string plain{};
    std::string quoted{};  ///< may come from a server
    std::string runbook_url{};
};

/// Shortens a server's text, and replaces what chats act on even in a code span: <!channel> in
/// Slack and Mattermost, <users/all> in Google Chat, and @everyone in Discord.
std::string harmless(std::string_view text) {
    constexpr std::size_t most_bytes = 900;
    auto result = without_control_characters(text.substr(0, most_bytes));
    for (const auto& [mark, similar] : {std::pair("`", "'"), {"<", "‹"}, {">", "›"}, {"@", "＠"}})
        boost::replace_all(result, mark, similar);
    return text.size() > most_bytes ? result + "…" : result;
}

std::string title_of(const NotifiedAlert& alert) {
    const auto* end = alert.is_withdrawn ? "CLOSED" : "RESOLVED";
    return fmt::format("[{}] {}: {}", alert.state == AlertState::firing ? "FIRING" : end,
                       alert.key.cluster.empty() ? "druidwatch" : alert.key.cluster, alert.summary);
}

std::string identity_of(const Alert& alert) {
    return fmt::format("{} {} ({})", name_of(alert.severity),
                       invariants::alert_name(alert.key.name), name_of(alert.key.tier));
}

void add_lines(const NotifiedAlert& alert, bool is_brief, const AgentLinks& links,
               std::vector<ChatLine>& lines) {
    lines.push_back({.bold = title_of(alert), .quoted = harmless(alert.key.node)});
    if (alert.state == AlertState::resolved) {
        lines.push_back({.plain = identity_of(alert)});
        if (alert.is_withdrawn)
            lines.back().plain += ". The configuration has changed. The fault may still be there.";
        return;
    }
    if (!is_brief) lines.push_back({.quoted = harmless(alert.description)});
    if (const auto step = first_step(alert); !step.empty())
        lines.push_back({.plain = fmt::format("First: {}", step),
                         .runbook_url = annotations_of(alert, links)["runbook_url"]});
    lines.push_back({.plain = fmt::format("{}, fault since {}", identity_of(alert),
                                          rfc3339(alert.violated_since))});
}

/// The same alert about further nodes takes one line for each node.
std::vector<ChatLine> chat_lines(const Notification& message, const AgentLinks& links) {
    std::vector<ChatLine> lines;
    std::string last_kind;
    for (const auto& alert : message.news) {
        const auto kind = title_of(alert) + identity_of(alert);
        if (std::exchange(last_kind, kind) == kind && !alert.key.node.empty()) {
            lines.push_back({.plain = "The same alert for", .quoted = harmless(alert.key.node)});
            continue;
        }
        if (!lines.empty()) lines.emplace_back();
        add_lines(alert, message.is_brief, links, lines);
    }
    if (!message.filler.empty()) lines.push_back({.plain = message.filler});
    return lines;
}

std::string with_markup(const ChatLine& line, WebhookFormat chat) {
    const bool is_markdown = chat != WebhookFormat::slack && chat != WebhookFormat::google_chat;
    const std::string bold = is_markdown ? "**" : "*";
    auto text = line.bold.empty() ? line.plain : bold + line.bold + bold;
    if (!line.quoted.empty()) text += fmt::format("{}`{}`", text.empty() ? "" : " ", line.quoted);
    if (!line.runbook_url.empty())
        text += is_markdown ? fmt::format(" [Runbook]({})", line.runbook_url)
                            : fmt::format(" <{}|Runbook>", line.runbook_url);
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
    if (!line.runbook_url.empty())
        add("Runbook", {{"selectAction", {{"type", "Action.OpenUrl"}, {"url", line.runbook_url}}}});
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
