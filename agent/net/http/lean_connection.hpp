#pragma once

#include <functional>
#include <memory>
#include <string>

#include "net/http/http.hpp"
#include "net/http/http_answer.hpp"
#include "net/http/http_connection.hpp"
#include "net/stream.hpp"

namespace druidwatch::net {

/// HTTP/1.1 with TLS and a password, and nothing else. It takes less CPU time and memory than
/// libcurl (docs/costs.md), which counts with thousands of polls a second.
class LeanConnection final : public HttpConnection,
                             public Receiver,
                             public std::enable_shared_from_this<LeanConnection> {
  public:
    LeanConnection(Loop& loop, Stream stream) : loop_(loop), stream_(std::move(stream)) {
        certificate_end = stream_.certificate_end();
    }

    void start(std::move_only_function<void()> on_idle_closed) override;
    Task<Result<HttpResponse>> ask(const HttpRequest& request, const Endpoint& host,
                                   Monotonic deadline) override;
    bool is_usable() const override { return is_usable_; }
    int descriptor() const override { return stream_.descriptor(); }
    void close() override;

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
