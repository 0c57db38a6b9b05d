#pragma once

#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/delivery/webhook_outbox.hpp"
#include "net/http/http.hpp"

namespace druidwatch::alerting {

struct WebhookTarget {
    config::Webhook settings;
    std::string name;  ///< "webhook 1 at hooks.slack.com:443"
    std::string url;   ///< a secret
    std::shared_ptr<const net::HttpCredentials> credentials;
};

net::HttpRequest webhook_request(const WebhookTarget& target, const Notification& message,
                                 const AgentLinks& links, WallTime now);

/// Why the message did not arrive, without the URL; empty if it did.
std::string webhook_error(const WebhookTarget& target, const Result<net::HttpResponse>& response);

}  // namespace druidwatch::alerting
