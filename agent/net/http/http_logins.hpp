#pragma once

#include <map>
#include <vector>

#include "net/http/kerberos.hpp"
#include "net/http/oauth2.hpp"

namespace druidwatch::net {

/// Does what takes more than one request: gets tokens, and follows redirects.
class HttpLogins {
  public:
    using Send = OAuth2Tokens::Send;

    explicit HttpLogins(Loop& loop) : loop_(loop) {}

    static bool is_needed_for(const HttpRequest& request) {
        const auto& its = request.credentials;
        return its && (its->oauth2 || its->kerberos || its->redirects != FollowedRedirects::none);
    }

    /// `send_one` sends a single request. It must keep this object alive.
    Task<Result<HttpResponse>> send(HttpRequest request, Send send_one);

  private:
    Task<Result<HttpResponse>> send_with_token(HttpRequest request, const Send& send_one);
    OAuth2Tokens& tokens_of(const OAuth2Login& login);

    Loop& loop_;
    std::vector<std::shared_ptr<OAuth2Tokens>> oauth2_;
    std::map<KerberosLogin, KerberosTokens> kerberos_;
};

}  // namespace druidwatch::net
