#pragma once

#include <optional>
#include <string>

#include "net/loop/task.hpp"
#include "probes/http_exchange.hpp"

namespace druidwatch::probes {

/// Finds out whether a URL of the configuration has the wrong scheme: http:// for a port that
/// speaks TLS, or https:// for a port that does not. Such a mistake looks like a fault of the
/// process: it closes the connection, or its answer can't be read.
///
/// After such a failure, this class sends a TLS hello on a connection of its own. It does not if
/// the port understood us in the last five minutes.
class UrlScheme {
  public:
    static constexpr milliseconds trusted_for{5min};
    static constexpr milliseconds look_every{10s};

    explicit UrlScheme(net::Loop& loop) : loop_(loop) {}

    void note_answer(Monotonic at) { understood_at_ = at; }
    /// Call it after each failed request to `url`. If the scheme is wrong, it changes the failure
    /// of the request, so that the failure says what to write.
    net::Task<void> explain(const std::string& url, Failure& failure);

  private:
    net::Loop& loop_;
    std::optional<Monotonic> understood_at_;
    Monotonic next_look_{};
    std::optional<bool> speaks_tls_;  ///< as of the last look
};

}  // namespace druidwatch::probes
