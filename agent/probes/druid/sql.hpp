#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/check.hpp"
#include "net/loop/loop.hpp"
#include "probes/blocking_request_limiter.hpp"
#include "probes/http_exchange.hpp"

namespace druidwatch::probes::druid {

/// Writes the SQL requests of one cluster, and names the native engine if Druid's default is
/// another one. Dart runs one query at a time on each Broker, so `SELECT 1` would wait behind a
/// user's query.
///
/// It names the engine only after Druid has refused a system table. With
/// druid.auth.authorizeQueryContextParams, a key in the context needs a permission.
class SqlEngine {
  public:
    /// `sql` must need no escapes in JSON.
    net::HttpRequest request(const HttpTarget& http, std::string_view sql,
                             milliseconds timeout) const;

    /// Queries a system table through `gate`; nullopt if the gate is closed. Tries again with the
    /// native engine if Druid answers:
    ///
    ///     400 {"errorMessage":"Cannot query table(s) [sys.servers] with SQL engine [msq-dart]"}
    net::Task<std::optional<HttpExchange>> ask_system_table(BlockingRequestLimiter& gate,
                                                            const HttpTarget& http,
                                                            cluster::CheckRequest query,
                                                            milliseconds timeout);

  private:
    bool names_native_ = false;
};

/// Sends the queries to one address, and keeps them from piling up in a Druid that hangs. Such a
/// query holds a thread of a Broker or a connection of a Router, even if the agent hangs up.
///
/// The caller gets "timed out" at its deadline, but the query stays open, as in
/// `BlockingRequestLimiter`. Two may be open: the first one may have gone to the only Broker that
/// hangs, while others serve.
class QueryGate {
  public:
    static constexpr std::size_t most_open = 2;
    /// A balancer needs some seconds to take a Broker out.
    static constexpr milliseconds usual_pause = 10s;

    /// Uses the connections of `client`, but open queries do not count toward its limit. A second
    /// query follows an open one after `pause`.
    QueryGate(net::Loop& loop, net::HttpClient& client, milliseconds pause = usual_pause);

    /// Whether `ask` would send a query now.
    bool may_send();

    /// If no query may be sent, the result is "timed out" with the age of the newest open one.
    net::Task<HttpExchange> ask(net::HttpRequest request);

    /// Says whether the process has answered a quick question. If it answers again after a failure,
    /// the open queries are given up: the network may have lost them.
    void note_liveness(bool answers);

  private:
    struct Open {
        std::shared_ptr<OpenRequest> request;
        net::TaskHandle task;
    };

    net::Loop& loop_;
    net::HttpClient& client_;
    milliseconds pause_;
    std::vector<Open> open_;  ///< those that have missed their deadline, oldest first
    std::string body_;        ///< of the open queries
    bool answers_ = true;
};

}  // namespace druidwatch::probes::druid
