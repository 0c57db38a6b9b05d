#pragma once

#include <memory>

#include "config/config.hpp"
#include "config/values.hpp"
#include "net/http/http_credentials.hpp"

namespace druidwatch::alerting {

/// A webhook of the configuration, with its secrets.
struct WebhookTarget {
    config::Webhook settings;
    std::string name{};  ///< "webhook 1 at hooks.slack.com:443"
    std::string url;     ///< a secret
    std::shared_ptr<const net::HttpCredentials> credentials{};

    /// The same at each agent that has this URL. It is too short to show the secret.
    std::string id() const;
    /// The configured format; else that of the chat to which the URL leads; else Alertmanager's.
    config::WebhookFormat format() const;
    /// Says so if the URL leads to a chat that posts no message of this format.
    std::optional<config::Complaint> format_mistake() const;
};

}  // namespace druidwatch::alerting
