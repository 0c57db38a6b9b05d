#pragma once

#include "probes/http_exchange.hpp"
#include "probes/login_backoff.hpp"

// Repeats a login that an HTTP server has refused ever more rarely. `login` names the login and the
// server in `LoginMemory`.

namespace druidwatch::probes {

/// While it is too early for the next login: the server's last 401 again, and nothing is sent.
/// Equal times in the result say that the server was not asked.
std::optional<HttpExchange> paused_login(const LoginMemory& logins, const std::string& login,
                                         const net::HttpRequest& request, Instant now);

/// Call it for each request that was sent with the login.
void note_login(LoginMemory& logins, const std::string& login, const HttpExchange& went);

/// Does both, and sends the request in between.
net::Task<HttpExchange> exchange_unless_paused(net::Loop& loop, net::HttpClient& client,
                                               net::HttpRequest request, LoginMemory& logins,
                                               std::string login);

}  // namespace druidwatch::probes
