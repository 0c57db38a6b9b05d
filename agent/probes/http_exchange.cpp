#include "probes/http_exchange.hpp"

#include "base/text.hpp"
#include "base/url.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::probes {

net::HttpRequest HttpTarget::get(std::string_view path, milliseconds deadline) const {
    return {.url = url + std::string(path), .deadline = deadline, .credentials = credentials};
}

std::string attempted_by(const net::HttpRequest& request) {
    return concatenate(request.method, " ", path_of_url(request.url));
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

}  // namespace druidwatch::probes
