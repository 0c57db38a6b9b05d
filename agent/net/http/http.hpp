#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "net/http/http_credentials.hpp"
#include "net/idle_close_detector.hpp"
#include "net/loop/task.hpp"
#include "net/tls/tls_files.hpp"
#include "os/descriptors.hpp"

namespace druidwatch::net {

class Loop;

inline constexpr std::size_t max_header_bytes = 64 << 10;

struct HttpRequest {
    std::string method{"GET"};
    std::string url;
    std::string body;
    std::string content_type;
    std::vector<std::string> headers;  ///< "Name: value"
    milliseconds deadline{2s};         ///< for look-up, connection, TLS and body together
    std::size_t max_body{64 * 1024};   ///< bytes
    bool new_connection{false};        ///< uses a new connection and closes it afterwards
    std::shared_ptr<const HttpCredentials> credentials;
    /// A regular request to Druid. With plain credentials, it takes a `LeanConnection` instead of
    /// libcurl.
    bool is_poll = false;
    /// A poll is sent without a token if that takes long. But a command has no next poll.
    bool waits_for_token = false;
    /// Gets the body of a 200 in parts, as it comes, without a limit. It returns false to end the
    /// request, which then fails. Not for polls. Set `new_connection`, or a retry may repeat parts.
    std::function<bool(std::string_view)> take_body{};
    /// The status is the answer, even if the body is too large or never ends. Not for polls.
    bool needs_only_status = false;
};

struct HttpResponse {
    int status = 0;
    std::string body;
    std::string location;  ///< where a redirect leads that was not followed
    std::string content_type;
    std::optional<WallTime> date;  ///< the time by the server's clock, in whole seconds
    Instant asked;                 ///< just before the request that got the answer was sent
    Instant answered;
    bool reused_connection = false;
    seconds retry_after{};  ///< by that header; not for polls
};

struct HttpLimits {
    /// For connections between two requests. If descriptors run short, the client closes them
    /// instead.
    os::DescriptorUse kept_as = os::DescriptorUse::kept;
    /// A client with a shared pool has connections of its own to this many servers.
    std::size_t own_servers = 1000;
};

/// Sends HTTP/1.1 requests to many servers, and keeps connections to each of them open. Every HTTP
/// status is an answer. The failures are refused, unreachable (no route, or no such name), local,
/// timed_out, reset, closed, tls, protocol (the answer is not HTTP) and too_large. Trouble with a
/// proxy is not_allowed, and with a token service or KDC authentication: it says nothing about the
/// server.
///
/// If a request fails because the server had closed the kept connection, the client sends it again
/// on a new connection. If the server also closes the new connection, its process may be ending.
/// Then the client tries again until the server answers or refuses the connection, for 155 ms at
/// most. It does the same if the server has closed an idle connection since its last answer.
class HttpClient {
  public:
    /// For servers beyond `limits.own_servers`, the client uses the connections of `shared_pool`.
    /// So two clients that ask the same thousands of servers need only one file descriptor for
    /// each.
    explicit HttpClient(Loop& loop, HttpLimits limits = {}, HttpClient* shared_pool = nullptr);
    ~HttpClient();
    HttpClient(const HttpClient&) = delete;
    HttpClient& operator=(const HttpClient&) = delete;

    Task<Result<HttpResponse>> send(HttpRequest request);

    /// Calls `on_lost` when the server closes a kept, idle connection to `origin`
    /// (http://host:port). Also calls it if a kept connection ends during a request, and the
    /// server refuses a new one.
    void watch_connection(std::string origin, std::function<void(Loss)> on_lost);
    /// Ends the watch and closes the kept connections to `origin`.
    void forget(const std::string& origin);

  private:
    class Impl;
    std::shared_ptr<Impl> impl_;  // shared with the requests in progress
};

/// Returns scheme://host:port of a URL. Without a port in the URL it is 80 for http, 443 for https.
/// Returns an empty text if the URL is not http or https.
std::string origin_of_url(std::string_view url);

}  // namespace druidwatch::net
