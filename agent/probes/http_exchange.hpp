#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/observation.hpp"
#include "net/http/http.hpp"
#include "net/loop/timer_wheel.hpp"

namespace druidwatch::net {
class Loop;
}

namespace druidwatch::probes {

/// The server that a probe asks over HTTP, and how the agent logs in there.
struct HttpTarget {
    net::HttpClient& client;
    std::string url;  ///< http://host:port, without a slash at the end
    std::shared_ptr<const net::HttpCredentials> credentials;
    bool is_polled = false;  ///< see `HttpRequest::is_poll`

    net::HttpRequest get(std::string_view path, milliseconds deadline) const;
    net::HttpRequest post_json(std::string_view path, std::string_view body,
                               milliseconds deadline) const;

    /// Returns host:port, the name of the target.
    std::string node() const;

    /// Calls `on_lost` when the connection that is kept between two questions ends, unless this
    /// server always closes idle connections. An origin has only one watcher, so stop a probe
    /// before you start its successor.
    void watch_connection(std::function<void()> on_lost) const;
    /// Ends the watch and the connection.
    void unwatch_connection() const;
};

/// One HTTP request and its answer. What the answer says was true at some time between `asked` and
/// `answered`.
struct HttpExchange {
    std::string attempted;  ///< "GET /druid/coordinator/v1/isLeader"
    Instant asked;
    Instant answered;
    Result<net::HttpResponse> response;
};

net::Task<HttpExchange> exchange(net::Loop& loop, net::HttpClient& client,
                                 net::HttpRequest request);

/// Returns the method and the path of a request: "GET /status/health".
std::string attempted_by(const net::HttpRequest& request);

/// A request that may go on after its caller has given up. So the caller and the request share it.
struct OpenRequest {
    OpenRequest(net::Loop& loop, const net::HttpRequest& request);

    /// Sends the request, stores the response and wakes `answered`.
    static net::Task<void> send(std::shared_ptr<OpenRequest> open, net::HttpClient& client,
                                net::HttpRequest request);

    /// Moves the response out. While there is none, the result is "timed out".
    HttpExchange exchange(Instant now);

    std::string attempted;
    Instant asked;
    net::Wakeup answered;
    std::optional<Result<net::HttpResponse>> response;
};

/// Makes an observation of an exchange. `read` gets the response.
template <class T, class Read>
cluster::Observation<T> observe_as(HttpExchange went, const Read& read) {
    cluster::Observation<T> seen{.asked = went.asked, .answered = went.answered};
    if (went.response) {
        seen.answer = read(*went.response);
        if (!seen.answer) seen.answer.error().attempted = std::move(went.attempted);
    } else {
        seen.answer = std::unexpected(std::move(went.response.error()));
    }
    return seen;
}

/// The same. `read` gets the status and the body.
template <class T>
cluster::Observation<T> observe(HttpExchange went, Result<T> (*read)(int, std::string_view)) {
    return observe_as<T>(std::move(went), [read](const net::HttpResponse& response) {
        return read(response.status, response.body);
    });
}

/// The same. `read` gets the status, the body, and where a redirect leads.
template <class T>
cluster::Observation<T> observe(HttpExchange went,
                                Result<T> (*read)(int, std::string_view, std::string_view)) {
    return observe_as<T>(std::move(went), [read](const net::HttpResponse& response) {
        return read(response.status, response.body, response.location);
    });
}

/// Asks one question, outside the rounds of a probe. A failure names the target.
template <class T>
net::Task<cluster::Observation<T>> ask_once(net::Loop& loop, HttpTarget target,
                                            std::string_view path, std::size_t limit,
                                            milliseconds timeout,
                                            Result<T> (*read)(int, std::string_view),
                                            bool new_connection = false) {
    auto request = target.get(path, timeout);
    request.max_body = limit;
    request.new_connection = new_connection;
    auto seen = observe(co_await exchange(loop, target.client, std::move(request)), read);
    if (!seen.answer && seen.answer.error().target.empty()) {
        seen.answer.error().target = target.node();
    }
    co_return seen;
}

}  // namespace druidwatch::probes
