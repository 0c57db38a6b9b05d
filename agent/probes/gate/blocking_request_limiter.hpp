#pragma once

#include "net/loop/concurrency_limit.hpp"
#include "probes/gate/open_request.hpp"

namespace druidwatch::probes {

/// Sends the requests to one node that may block, as `BlockingRequestPolicy` allows.
///
/// Until Druid answers such a request, a thread of Jetty is busy, even if the client has closed the
/// connection. One such request a second, with a deadline of 2 s, took down healthy nodes in an
/// outage of ZooKeeper: masters did not answer any more after 5 to 8 s, Brokers after 30 s (Druid
/// 33, 12 threads). So the caller gets "timed out" at its deadline, but the request stays open.
class BlockingRequestLimiter {
  public:
    using Turn = net::ConcurrencyLimit::Turn;

    explicit BlockingRequestLimiter(net::Loop& loop);

    /// Waits for the earlier requests of this sender that may still be answered in time. Returns
    /// nullopt at the deadline.
    net::Task<std::optional<Turn>> wait_for_turn(Sender sender, Monotonic deadline);

    /// Waits while no place is free because of a 504. So the caller's round goes on afterwards.
    net::Task<void> wait_for_place();

    bool allows(Sender sender, cluster::Cost cost);

    /// If a request for the same thing hangs: "timed out", with the whole time since it was sent.
    /// So a leader that hangs is reported again and again, without a new request.
    std::optional<HttpExchange> hanging(std::string_view what) const;

    /// Call it only during the sender's turn, and if `allows`. `interval`: how often it usually
    /// asks.
    net::Task<HttpExchange> send(Sender sender, net::HttpClient& client, net::HttpRequest request,
                                 cluster::Cost cost, milliseconds interval);

    /// Goes on waiting for the request that `send` has reported as timed out. Needs no turn.
    net::Task<HttpExchange> wait_longer(HttpExchange timed_out, Monotonic deadline);

    void note_timeout_in_druid() { policy_.note_timeout_in_druid(loop_.now().mono); }
    void note_interruption() { policy_.note_interruption(); }
    /// The requests that have no answer yet, oldest first.
    const std::vector<BlockingRequestPolicy::Request>& open();

  private:
    net::Loop& loop_;
    BlockingRequestPolicy policy_;                ///< all of its requests are `OpenRequest`s
    std::array<net::ConcurrencyLimit, 2> turns_;  ///< by Sender
};

}  // namespace druidwatch::probes
