#include "net/http/http_logins.hpp"

#include "net/http/http_request.hpp"

namespace druidwatch::net {

Task<Result<HttpResponse>> HttpLogins::send(HttpRequest request, Send send_one) {
    constexpr int most_redirects = 5;
    for (int followed = 0;; ++followed) {
        auto response = co_await send_with_token(request, send_one);
        if (!response || followed == most_redirects || !follow_redirect(request, *response))
            co_return response;
    }
}

/// Without a token, the request is sent all the same. A dead server must still be noticed, and
/// Druid answers some requests without a login.
Task<Result<HttpResponse>> HttpLogins::send_with_token(HttpRequest request, const Send& send_one) {
    const auto given = request.credentials;
    const auto server = endpoint_of_url(request.url);
    if (!server || (!given->oauth2 && !given->kerberos))
        co_return co_await send_one(std::move(request));
    // A poll that waits for long would look like a server that hangs.
    const auto max_wait = request.is_poll && !request.waits_for_token
                              ? std::min<milliseconds>(request.deadline / 4, 500ms)
                              : request.deadline;
    auto asked = given->oauth2 ? tokens_of(*given->oauth2).authorization(send_one, max_wait)
                               : kerberos_.try_emplace(*given->kerberos, loop_, *given->kerberos)
                                     .first->second.authorization(server->host, max_wait);
    const auto token = co_await std::move(asked);
    const auto with_token = std::make_shared<HttpCredentials>(*given);
    with_token->authorization = token.value_or("");
    request.credentials = with_token;
    auto response = co_await send_one(std::move(request));
    const int status = response ? response->status : 0;
    if (!token && (status == 401 || status == 403 || status == 302 || status == 303))
        co_return std::unexpected(
            Failure{Reason::authentication, "login", to_string(*server), token.error()});
    if (status == 401 && given->oauth2) tokens_of(*given->oauth2).note_refusal();
    co_return response;
}

OAuth2Tokens& HttpLogins::tokens_of(const OAuth2Login& login) {
    const auto known = std::ranges::find(oauth2_, login, &OAuth2Tokens::login);
    return known != oauth2_.end()
               ? **known
               : *oauth2_.emplace_back(std::make_shared<OAuth2Tokens>(loop_, login));
}

}  // namespace druidwatch::net
