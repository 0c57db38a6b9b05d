#pragma once

#include "net/loop/concurrency_limit.hpp"
#include "probes/gate/open_request.hpp"

namespace druidwatch::probes {

/// Sends `SELECT 1` to one address, and keeps such queries from piling up in a Druid that hangs.
/// Each holds a thread of a Broker or a connection of a Router, even if the agent hangs up.
///
/// The caller gets "timed out" at its deadline, but the query stays open. Two may be open: the
/// first one may have gone to the only Broker that hangs, while others serve. Callers that come
/// while a query runs get its answer, if they have the same login.
class QueryLimiter {
  public:
    static constexpr std::size_t most_open = 2;
    static constexpr milliseconds max_wait = 3min;
    /// A balancer needs some seconds to take a Broker out.
    static constexpr milliseconds usual_pause = 10s;

    /// A second query follows one that hangs after `pause`.
    explicit QueryLimiter(net::Loop& loop, milliseconds pause = usual_pause);

    /// Whether `ask` would only report a query that hangs.
    bool is_held_back();
    bool is_any_open() { return !open().empty(); }
    /// Oldest first.
    const std::vector<std::shared_ptr<OpenRequest>>& open();

    /// If no query may be sent, the result is "timed out" with the age of the newest open one.
    net::Task<HttpExchange> ask(net::HttpClient& client, net::HttpRequest request);

    /// Gives up the open queries.
    void forget_open() {
        open_.clear();
        newest_.reset();
    }

  private:
    bool has_free_place();

    net::Loop& loop_;
    milliseconds pause_;
    net::ConcurrencyLimit turns_;
    std::vector<std::shared_ptr<OpenRequest>> open_;  ///< oldest first
    std::shared_ptr<OpenRequest> newest_;
    std::shared_ptr<const net::HttpCredentials> login_of_newest_;
};

}  // namespace druidwatch::probes
