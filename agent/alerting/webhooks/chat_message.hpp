#pragma once

#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/webhooks/notification.hpp"

namespace druidwatch::alerting {

/// Discord refuses a text of more than 2000 characters. Slack, Mattermost, Google Chat and Teams
/// take more. One limit serves all of them, because Discord also has a URL for Slack's format.
inline constexpr std::size_t max_chat_bytes = 2000;

/// The message for people, in the markup of this chat.
std::string chat_text(config::WebhookFormat chat, const Notification& message,
                      const AgentLinks& links);

/// The body of the request to the chat's incoming webhook.
boost::json::object chat_message(config::WebhookFormat chat, const Notification& message,
                                 const AgentLinks& links);

}  // namespace druidwatch::alerting
