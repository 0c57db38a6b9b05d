#include "probes/http_exchange.hpp"

#include <fmt/format.h>

#include "base/endpoint.hpp"
#include "base/url.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::probes {

net::HttpRequest HttpTarget::get(std::string_view path, milliseconds deadline) const {
    return {.url = url + std::string(path),
            .deadline = deadline,
            .credentials = credentials,
            .is_poll = is_polled};
}

net::HttpRequest HttpTarget::post_json(std::string_view path, std::string_view body,
                                       milliseconds deadline) const {
    auto request = get(path, deadline);
    request.method = "POST";
    request.body = body;
    request.content_type = "application/json";
    return request;
}

std::string HttpTarget::node() const { return address_of_url(url); }

void HttpTarget::watch_connection(std::function<void()> on_lost) const {
    client.watch_connection(net::origin_of_url(url),
                            [on_lost = std::move(on_lost)](net::Loss loss) {
                                if (loss == net::Loss::unexpected) on_lost();
                            });
}

void HttpTarget::unwatch_connection() const { client.forget(net::origin_of_url(url)); }

std::string attempted_by(const net::HttpRequest& request) {
    return fmt::format("{} {}", request.method, path_of_url(request.url));
}

net::Task<HttpExchange> exchange(net::Loop& loop, net::HttpClient& client,
                                 net::HttpRequest request) {
    HttpExchange went{.attempted = attempted_by(request), .asked = loop.now()};
    went.response = co_await client.send(std::move(request));
    went.answered = loop.now();
    if (went.response) {
        // These times are more exact: ours include the look-up, the connection and the login.
        went.asked = went.response->asked;
        went.answered = went.response->answered;
    }
    co_return went;
}

OpenRequest::OpenRequest(net::Loop& loop, const net::HttpRequest& request)
    : attempted(attempted_by(request)), asked(loop.now()), answered(loop.wheel()) {}

net::Task<void> OpenRequest::send(std::shared_ptr<OpenRequest> open, net::HttpClient& client,
                                  net::HttpRequest request) {
    open->response = co_await client.send(std::move(request));
    open->answered.wake();
}

HttpExchange OpenRequest::exchange(Instant now) {
    if (response) return {attempted, asked, now, std::move(*response)};
    const auto waited = std::chrono::round<milliseconds>(now.mono - asked.mono);
    return {attempted, asked, now,
            std::unexpected(
                Failure{Reason::timed_out, attempted, {}, "timed out after " + human(waited)})};
}

}  // namespace druidwatch::probes
