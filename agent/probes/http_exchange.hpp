#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/observation.hpp"
#include "net/http/http.hpp"

namespace druidwatch::net {
class Loop;
}

namespace druidwatch::probes {

/// A server other than Druid that a probe asks over HTTP, and how the agent logs in there.
struct HttpTarget {
    net::HttpClient& client;
    std::string url;  ///< http://host:port, without a slash at the end
    std::shared_ptr<const net::HttpCredentials> credentials;

    net::HttpRequest get(std::string_view path, milliseconds deadline) const;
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

inline bool is_unauthorized(const HttpExchange& went) {
    return went.response && went.response->status == 401;
}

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

}  // namespace druidwatch::probes
