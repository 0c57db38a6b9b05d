#pragma once

#include <functional>
#include <memory>

#include "net/backoff.hpp"
#include "net/http/http.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::net {

/// Keeps an access token, and gets the next one before it expires. All requests with this login
/// share one request to the token service.
class OAuth2Tokens : public std::enable_shared_from_this<OAuth2Tokens> {
  public:
    using Send = std::function<Task<Result<HttpResponse>>(HttpRequest)>;

    OAuth2Tokens(Loop& loop, OAuth2Login login) : loop_(loop), login_(std::move(login)) {}

    const OAuth2Login& login() const { return login_; }

    /// The value for the header Authorization, or why there is none. Waits only until the token
    /// service has had `max_wait`.
    Task<std::expected<std::string, std::string>> authorization(Send send, milliseconds max_wait);

    /// A server has answered 401. The token may be revoked. But the server may also refuse every
    /// token, so each further one comes later.
    void note_refusal();

  private:
    static Task<void> renew(std::shared_ptr<OAuth2Tokens> self, Send send);
    HttpRequest request() const;
    std::string take(const Result<HttpResponse>& response);

    Loop& loop_;
    OAuth2Login login_;
    bool sends_login_in_body_ = false;
    bool is_renewing_ = false;
    std::string token_;
    std::string error_;
    Monotonic asked_at_{};
    Monotonic renew_at_{};
    Monotonic expires_at_{};
    bool is_refused_ = false;  ///< the present token, by a server
    Backoff after_failure_{1s, 15s};
    Backoff after_refused_login_{1s, 1h};
    Backoff after_refused_token_{5s, 1h};
};

}  // namespace druidwatch::net
