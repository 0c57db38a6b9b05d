#include "probes/gate/url_scheme.hpp"

#include <array>

#include "base/endpoint.hpp"
#include "net/loop/loop.hpp"
#include "net/stream.hpp"
#include "net/tls/tls_hello.hpp"

namespace druidwatch::probes {
namespace {

// The failure is reported only after this look. It must not make an alert or /probe late.
constexpr milliseconds hello_answered_within{200};

/// Whether the port answers a TLS hello with a TLS record; nullopt if it does not answer.
net::Task<std::optional<bool>> speaks_tls(net::Loop& loop, std::string url) {
    const auto endpoint = endpoint_of_url(url);
    if (!endpoint) co_return std::nullopt;
    const auto deadline = loop.in(hello_answered_within);
    auto stream = co_await net::Stream::connect(loop, *endpoint, nullptr, deadline, "TLS hello");
    if (!stream || !co_await stream->write_all(net::tls_client_hello(), deadline)) {
        co_return std::nullopt;
    }
    std::array<char, 64> answer{};
    const auto count = co_await stream->read_some(answer, deadline);
    if (!count) co_return std::nullopt;
    co_return net::begins_tls_record({answer.data(), *count});
}

bool may_be_wrong_scheme(Reason reason) {
    return is_disconnect(reason) || reason == Reason::protocol || reason == Reason::tls;
}

}  // namespace

net::Task<void> UrlScheme::explain(const std::string& url, Failure& failure) {
    const auto now = loop_.now().mono;
    const bool is_trusted = understood_at_ && now - *understood_at_ < trusted_for;
    if (is_trusted || !may_be_wrong_scheme(failure.reason)) co_return;
    if (now >= next_look_) {
        next_look_ = now + look_every;
        speaks_tls_ = co_await speaks_tls(loop_, url);
    }
    const bool is_https = url.starts_with("https:");
    if (!speaks_tls_ || *speaks_tls_ == is_https) co_return;
    failure.reason = Reason::tls;
    failure.lack = Lack::other_scheme;
    failure.answer = is_https
                         ? "it does not speak TLS: write http:// instead of https:// in its URL"
                         : "it speaks TLS: write https:// instead of http:// in its URL";
}

}  // namespace druidwatch::probes
