#pragma once

#include <functional>

#include "net/http/http.hpp"

namespace druidwatch::net {

/// A connection to an HTTP server, for one request after the other. `HttpClient` connects, keeps
/// and retries, so these work alike for both kinds.
class HttpConnection {
  public:
    virtual ~HttpConnection() = default;

    /// From now on, calls `on_idle_closed` if the server closes the connection between two
    /// requests. Its process may have died.
    virtual void start(std::move_only_function<void()> on_idle_closed) = 0;
    /// Sends the request to `host` and waits for the answer. If that fails or is cancelled, the
    /// connection is of no more use.
    virtual Task<Result<HttpResponse>> ask(const HttpRequest& request, const Endpoint& host,
                                           Monotonic deadline) = 0;
    virtual bool is_usable() const = 0;
    virtual int descriptor() const = 0;
    /// `on_idle_closed` is not called any more.
    virtual void close() = 0;

    /// An open connection goes on working after the server's certificate has expired, while all new
    /// clients fail. So it is not used after this time.
    WallTime certificate_end = WallTime::max();
};

}  // namespace druidwatch::net
