#pragma once

#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/webhooks/webhook_outbox.hpp"
#include "alerting/webhooks/webhook_target.hpp"
#include "net/http/http.hpp"

namespace druidwatch::alerting {

/// The target's settings, and the limits of its service.
WebhookOutbox::Settings outbox_settings(const WebhookTarget& target, const AgentLinks& links);

net::HttpRequest webhook_request(const WebhookTarget& target, const Notification& message,
                                 const AgentLinks& links, WallTime now);

/// The same request, filled up to the largest size that the agent sends.
net::HttpRequest largest_request(const WebhookTarget& target, Notification message,
                                 const AgentLinks& links, WallTime now);

SendResult result_of(const WebhookTarget& target, const Result<net::HttpResponse>& response);

}  // namespace druidwatch::alerting
