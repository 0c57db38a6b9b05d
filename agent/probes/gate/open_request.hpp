#pragma once

#include "net/loop/loop.hpp"
#include "probes/gate/blocking_request_policy.hpp"
#include "probes/http_exchange.hpp"

namespace druidwatch::probes {

/// A request that goes on after its caller has given up or left. Druid works on a request even if
/// the client hangs up, so only the answer shows that Druid's thread is free again. The agent hangs
/// up when this object is destroyed.
class OpenRequest : public SentRequest {
  public:
    /// Sends the request. Its own deadline only says when the answer is due. The agent hangs up
    /// after `max_wait`.
    static std::shared_ptr<OpenRequest> send(net::Loop& loop, net::HttpClient& client,
                                             net::HttpRequest request, milliseconds max_wait);

    explicit OpenRequest(net::Loop& loop) : loop_(loop) {}

    /// Returns whether the request has ended by then.
    net::Task<bool> wait_until(Monotonic deadline);

    /// The exchange, once `is_over`.
    HttpExchange& exchange() { return exchange_; }
    /// The failure "timed out", with the whole time since the request was sent.
    HttpExchange timed_out(Instant now) const {
        return timed_out(exchange_.attempted, exchange_.asked, now);
    }
    static HttpExchange timed_out(const std::string& attempted, Instant asked, Instant now);

  private:
    static net::Task<void> run(std::weak_ptr<OpenRequest> open, net::Loop& loop,
                               net::Task<Result<net::HttpResponse>> sending);

    net::Loop& loop_;
    HttpExchange exchange_;
    std::vector<std::weak_ptr<net::Wakeup>> waiters_;
    net::TaskHandle task_;
};

}  // namespace druidwatch::probes
