#pragma once

#include <memory>

#include "config/config.hpp"
#include "net/http/http.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::watch {

/// Login, token, TLS files and proxy for requests to HTTP servers; nullptr if none of these is
/// configured.
std::shared_ptr<const net::HttpCredentials> credentials_of(const config::Client& client,
                                                           const Secrets& secrets);

}  // namespace druidwatch::watch
