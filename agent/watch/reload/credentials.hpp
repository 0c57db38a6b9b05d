#pragma once

#include <memory>

#include "alerting/webhooks/webhook_request.hpp"
#include "config/config.hpp"
#include "net/http/http.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::watch {

/// Login, token, TLS files and proxy for requests to HTTP servers; nullptr if none of these is
/// configured and no redirect is followed.
std::shared_ptr<const net::HttpCredentials> credentials_of(const config::Client& client,
                                                           const Secrets& secrets);

net::TlsFiles files_of(const config::Tls& tls);

std::vector<alerting::WebhookTarget> webhooks_of(const config::Alerting& alerting,
                                                 const Secrets& secrets);

}  // namespace druidwatch::watch
