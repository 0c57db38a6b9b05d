#include "alerting/webhooks/webhook_target.hpp"

#include <algorithm>
#include <array>
#include <span>

#include <fmt/ranges.h>
#include <openssl/evp.h>
#include <openssl/sha.h>

#include "base/url.hpp"

namespace druidwatch::alerting {

namespace {

using config::WebhookFormat;

struct KnownChat {
    std::string_view name;
    std::string_view domain;
    std::string_view in_path;
    WebhookFormat format;
};

/// The first row that matches counts. Mattermost runs on its users' own hosts.
constexpr KnownChat known_chats[] = {
    {"Slack", ".hooks.slack.com", "/services/", WebhookFormat::slack},
    {"Discord", ".discord.com", "/slack", WebhookFormat::slack},
    {"Discord", ".discord.com", "/webhooks/", WebhookFormat::discord},
    {"Discord", ".discordapp.com", "/slack", WebhookFormat::slack},
    {"Discord", ".discordapp.com", "/webhooks/", WebhookFormat::discord},
    {"Google Chat", ".chat.googleapis.com", "/spaces/", WebhookFormat::google_chat},
    {"Teams", ".webhook.office.com", "/", WebhookFormat::teams}};

bool is_in_domain(std::string_view url, std::string_view domain) {
    const auto server = endpoint_of_url(url);
    return server && ("." + one_name_of_host(server->host)).ends_with(domain);
}

const KnownChat* chat_at(std::string_view url) {
    const auto* found = std::ranges::find_if(known_chats, [&](const KnownChat& chat) {
        return is_in_domain(url, chat.domain) && path_of_url(url).contains(chat.in_path);
    });
    return found == std::end(known_chats) ? nullptr : found;
}

}  // namespace

std::string WebhookTarget::id() const {
    std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
    EVP_Digest(url.data(), url.size(), digest.data(), nullptr, EVP_sha256(), nullptr);
    return fmt::format("{:02x}", fmt::join(std::span(digest).first(4), ""));
}

WebhookFormat WebhookTarget::format() const {
    const auto* chat = chat_at(url);
    return settings.format.value_or(chat ? chat->format : WebhookFormat::alertmanager);
}

std::optional<config::Complaint> WebhookTarget::format_mistake() const {
    if (const auto* chat = chat_at(url); chat && chat->format != format())
        return config::Complaint{fmt::format("this URL of {} needs another format", chat->name),
                                 "remove `format`, so that the agent chooses it"};
    // Any workflow of Power Automate or Logic Apps has such a URL, so the agent can't choose.
    const bool is_workflow =
        is_in_domain(url, ".logic.azure.com") || is_in_domain(url, ".api.powerplatform.com");
    if (is_workflow && settings.format != WebhookFormat::teams &&
        settings.format != WebhookFormat::alertmanager)
        return config::Complaint{
            "a workflow of Teams accepts every message, but posts only cards",
            "write `format: teams`, or `format: alertmanager` if this is another workflow"};
    return {};
}

}  // namespace druidwatch::alerting
