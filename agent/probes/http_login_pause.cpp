#include "probes/http_login_pause.hpp"

#include "base/answer_text.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::probes {

std::optional<HttpExchange> paused_login(const LoginMemory& logins, const std::string& login,
                                         const net::HttpRequest& request, Instant now) {
    const auto refusal = logins.holds_back(login, now.mono);
    if (!refusal) return {};
    return HttpExchange{
        attempted_by(request), now, now,
        net::HttpResponse{.status = 401, .body = refusal->answer, .asked = now, .answered = now}};
}

void note_login(LoginMemory& logins, const std::string& login, const HttpExchange& went) {
    // A load balancer answers 503 by itself, whatever the login is.
    if (!went.response || went.response->status >= 500) return;
    if (!is_unauthorized(went)) return logins.succeeded(login);
    logins.failed(login,
                  {Reason::authentication, went.attempted, {}, excerpt(went.response->body, 400)},
                  went.answered.mono, LoginTrace::unauthorized);
}

net::Task<HttpExchange> exchange_unless_paused(net::Loop& loop, net::HttpClient& client,
                                               net::HttpRequest request, LoginMemory& logins,
                                               std::string login) {
    const bool logs_in = request.credentials && request.credentials->has_login();
    if (auto paused = logs_in ? paused_login(logins, login, request, loop.now()) : std::nullopt)
        co_return *std::move(paused);
    auto went = co_await exchange(loop, client, std::move(request));
    if (logs_in) note_login(logins, login, went);
    co_return went;
}

}  // namespace druidwatch::probes
