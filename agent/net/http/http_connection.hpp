#pragma once

#include <functional>
#include <memory>
#include <string>

#include "net/http/http.hpp"
#include "net/http/http_answer.hpp"
#include "net/stream.hpp"

namespace druidwatch::net {

/// A connection to an HTTP server, for one request after the other. It reads all the time. So the
/// agent notices at once when the server closes an idle connection: its process may have died.
class HttpConnection final : public Receiver, public std::enable_shared_from_this<HttpConnection> {
  public:
    HttpConnection(Loop& loop, Stream stream) : loop_(loop), stream_(std::move(stream)) {}

    /// Begins to read. Calls `on_idle_closed` if the server closes the connection while no request
    /// is in progress.
    void start(std::move_only_function<void()> on_idle_closed);

    /// Sends the bytes of a request and waits for the answer. If that fails or is cancelled, the
    /// connection is closed.
    Task<Result<HttpResponse>> ask(const std::string& request, HttpAnswerReader reader,
                                   Monotonic deadline);

    /// Whether it can be used for another request.
    bool is_usable() const { return is_usable_; }
    int descriptor() const { return stream_.descriptor(); }

    /// Closes it. `on_idle_closed` is not called any more.
    void close();

  private:
    struct Request;

    void take(std::string_view bytes) override;
    void take_end(Failure failure) override;
    void end_request(Result<HttpResponse> outcome);

    Loop& loop_;
    Stream stream_;
    std::move_only_function<void()> on_idle_closed_;
    Request* request_ = nullptr;  ///< the one that waits for its answer
    bool is_usable_ = true;
};

}  // namespace druidwatch::net
