#include "net/http/oauth2.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"

namespace druidwatch::net {

namespace {

bool is_login_refused(const Result<HttpResponse>& response) {
    return response && (response->status == 400 || response->status == 401);
}

}  // namespace

void OAuth2Tokens::note_refusal() {
    if (std::exchange(is_refused_, true)) return;
    renew_at_ = std::min(renew_at_, asked_at_ + after_refused_token_.next_pause());
}

Task<std::expected<std::string, std::string>> OAuth2Tokens::authorization(Send send,
                                                                          milliseconds max_wait) {
    const auto now = [this] { return loop_.now().mono; };
    if (now() >= renew_at_ && !std::exchange(is_renewing_, true)) {
        asked_at_ = now();
        loop_.spawn(renew(shared_from_this(), std::move(send)));
    }
    while (is_renewing_ && now() >= expires_at_ && now() < asked_at_ + max_wait)
        co_await loop_.wheel().sleep_until(loop_.in(TimerWheel::slot));
    if (now() < expires_at_) co_return "Bearer " + token_;
    co_return std::unexpected("no token from the token service: " +
                              (error_.empty() ? "it has not answered yet" : error_));
}

Task<void> OAuth2Tokens::renew(std::shared_ptr<OAuth2Tokens> self, Send send) {
    auto response = co_await send(self->request());
    // RFC 6749 has two places for the login, and some services know only one.
    if (is_login_refused(response)) {
        self->sends_login_in_body_ = !self->sends_login_in_body_;
        response = co_await send(self->request());
    }
    self->error_ = self->take(response);
    auto& backoff = is_login_refused(response) ? self->after_refused_login_ : self->after_failure_;
    if (!self->error_.empty()) self->renew_at_ = self->loop_.in(backoff.next_pause());
    self->is_renewing_ = false;
}

HttpRequest OAuth2Tokens::request() const {
    const auto encoded = [](std::string_view text) {
        return boost::urls::encode(text, boost::urls::unreserved_chars);
    };
    HttpCredentials credentials{
        .tls = login_.tls, .secrets = {login_.client_secret}, .proxies = login_.proxies};
    auto form = login_.parameters;
    form.emplace("grant_type", "client_credentials");
    if (sends_login_in_body_) {
        form["client_id"] = login_.client_id;
        form["client_secret"] = login_.client_secret;
    } else {
        credentials.username = encoded(login_.client_id);
        credentials.password = encoded(login_.client_secret);
    }
    std::string body;
    for (const auto& [name, value] : form)
        body += (body.empty() ? "" : "&") + encoded(name) + "=" + encoded(value);
    return {.method = "POST",
            .url = login_.token_url,
            .body = std::move(body),
            .content_type = "application/x-www-form-urlencoded",
            .deadline = 10s,
            .credentials = std::make_shared<HttpCredentials>(std::move(credentials))};
}

/// Returns an error, or nothing. Some services write the number in quotes.
///
///     {"access_token":"eyJhbGciOi...","token_type":"Bearer","expires_in":3600}
std::string OAuth2Tokens::take(const Result<HttpResponse>& response) {
    if (!response) return to_string(response.error());
    if (response->status != 200) return failure_of_status(response->status, response->body).answer;
    auto document = parse_json(response->body);
    auto* fields = document.if_object();
    const auto* token = fields ? (*fields)["access_token"].if_string() : nullptr;
    const auto fits_into_header = [](char c) { return c >= ' ' && c <= '~'; };
    if (!token || token->empty() || !std::ranges::all_of(*token, fits_into_header))
        return "its answer has no usable access_token";
    token_ = *token;
    const auto& written = (*fields)["expires_in"];
    const auto reported = to_finite(written.is_string() ? text_of(*fields, "expires_in")
                                                        : boost::json::serialize(written));
    const auto lifetime = reported > 0 ? *reported : 3600;  // some services write 0 for "not known"
    const milliseconds lasts = seconds(static_cast<int>(std::clamp(lifetime, 1.0, 86'400.0)));
    expires_at_ = asked_at_ + lasts;
    renew_at_ = asked_at_ + lasts / 2;
    after_failure_.begin_anew();
    after_refused_login_.begin_anew();
    if (!std::exchange(is_refused_, false)) after_refused_token_.begin_anew();
    return {};
}

}  // namespace druidwatch::net
