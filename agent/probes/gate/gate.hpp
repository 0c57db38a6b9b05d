#pragma once

#include <map>

#include "cluster/check.hpp"
#include "probes/gate/blocking_request_limiter.hpp"
#include "probes/gate/caller.hpp"
#include "probes/gate/named_query_limiter.hpp"
#include "probes/gate/open_counts.hpp"
#include "probes/gate/query_limiter.hpp"
#include "probes/gate/url_scheme.hpp"

namespace druidwatch::probes {

class Gates;

/// How one request is sent.
struct SendOptions {
    milliseconds timeout = 2s;
    milliseconds interval = 10s;  ///< of the caller's requests that may block
    bool new_connection = false;
    /// See `HttpRequest::take_body`. It must own what it uses, because the request may go on.
    std::function<bool(std::string_view)> take_body{};
};

/// Decides whether a request may go to one node of Druid now, and sends it. There is no other way
/// to Druid, so that no command or later feature can harm the cluster. docs/safety.md has the
/// rules.
///
/// Get it from `Gates`. Keep it and the `Caller` alive while a request runs.
class Gate {
  public:
    Gate(Gates& gates, std::string url);

    /// A request that Druid answers from memory is never refused. While a refused login pauses, the
    /// result is the last 401.
    net::Task<Passage> send(Caller& caller, cluster::CheckRequest what, SendOptions options);

    /// Sends the request and parses the answer. A refusal is a failure, too, and a failure names
    /// the node.
    template <class T>
    net::Task<cluster::Observation<T>> ask(Caller& caller, cluster::CheckRequest what,
                                           Result<T> (*parse)(int, std::string_view),
                                           milliseconds timeout) {
        SendOptions options{.timeout = timeout};
        auto went = co_await send(caller, what, std::move(options));
        auto seen = observe(went ? *std::move(went) : as_failure(went.error(), what), parse);
        if (!seen.answer && seen.answer.error().target.empty()) seen.answer.error().target = node();
        co_return seen;
    }

    /// Why no request that may block can be sent now; nullopt if one can.
    std::optional<Refusal> refusal_of_blocking(const Caller& caller,
                                               cluster::Cost cost = cluster::Cost::may_block);
    /// A poll below `path` that hangs, and so keeps all other blocking requests from being sent.
    /// Counts are left out because they may be slow. So is what waits for ZooKeeper or the metadata
    /// store.
    std::optional<HttpExchange> hanging_poll(std::string_view path) const;
    HttpExchange as_failure(Refusal refusal, const cluster::CheckRequest& what) const;
    /// For a blocking request that has timed out: waits until `patience` after it was sent. Other
    /// requests go on meanwhile.
    net::Task<HttpExchange> wait_longer(HttpExchange timed_out, milliseconds patience) {
        const auto deadline = timed_out.asked.mono + patience;
        return blocking_->wait_longer(std::move(timed_out), deadline);
    }
    /// Whether a query would only report an earlier one that hangs.
    bool are_queries_held_back() { return queries_ && queries_->is_held_back(); }
    /// Call it when a Router has dropped a Broker. The open queries may wait for that Broker, and
    /// say
    /// nothing about the other Brokers.
    void note_lost_backend() {
        if (queries_) queries_->forget_open();
    }

    /// Call it when the node begins or ends to lead. Druid 33 and older never answer a count of a
    /// term that has ended (SqlSegmentsMetadataManager.java).
    void note_new_term();

    /// Calls `on_lost` when the connection that the polls keep ends, unless this server always
    /// closes idle connections. An origin has only one watcher, so stop a probe before you start
    /// its successor.
    void watch_connection(std::function<void()> on_lost);
    /// Ends the watch, and closes the idle connections of the polls.
    void close_connections();

  private:
    friend class Gates;

    net::HttpRequest request_for(const Caller& caller, const cluster::CheckRequest& what,
                                 SendOptions options);
    net::HttpClient& client_for(Sender sender, cluster::Cost cost);
    std::string node() const;

    void note_liveness(Sender sender, bool answers);

    std::array<std::string, 2> login_names(const Caller& caller,
                                           const cluster::CheckRequest& what) const;
    std::optional<HttpExchange> pause_of_login(const Caller& caller,
                                               const cluster::CheckRequest& what,
                                               const net::HttpRequest& request) const;
    void note_answer_to_login(const Caller& caller, const cluster::CheckRequest& what,
                              const HttpExchange& went) const;

    net::Task<Passage> send_quick(Caller& caller, cluster::CheckRequest what, SendOptions options);
    net::Task<Passage> send_query_of_data(Caller& caller, cluster::CheckRequest what,
                                          SendOptions options);
    net::Task<Passage> send_query_once(const Caller& caller, cluster::CheckRequest what,
                                       SendOptions options);
    net::Task<Passage> send_named_query(const Caller& caller, cluster::CheckRequest what,
                                        SendOptions options);
    net::Task<Passage> send_blocking(Caller& caller, cluster::CheckRequest what,
                                     SendOptions options);
    net::Task<Passage> send_in_turn(const Caller& caller, cluster::CheckRequest what,
                                    SendOptions options);
    Passage hanging_or(Refusal refusal, const cluster::CheckRequest& what) const;
    /// Returns nullopt if the Coordinator may get a count now. Else the result for the count.
    net::Task<std::optional<Passage>> objection_to_count(const Caller& caller, SendOptions options);

    bool is_any_open();
    bool has_new_request_open(milliseconds within);
    /// The key in `OpenCounts` for requests of this cost; empty if it does not remember them.
    std::string key_if_left_open(cluster::Cost cost) const;
    void note_left_open(OpenCounts& counts);

    Gates& gates_;
    std::string url_;
    UrlScheme scheme_;
    // Each is made for its first request.
    std::unique_ptr<BlockingRequestLimiter> blocking_;
    std::unique_ptr<QueryLimiter> queries_;
    std::map<cluster::Cost, BlockingRequestLimiter> data_queries_;
    std::unique_ptr<NamedQueryLimiter> named_queries_;
    /// A query with a low priority may time out while the users' queries work. So after a timeout,
    /// the queries have the users' priority for a while.
    Monotonic has_users_priority_until_{};
    bool has_answered_ = false;         ///< a liveness check, ever
    bool is_watched_ = false;           ///< the polls keep a connection, so it is no load balancer
    bool answers_polls_ = true;         ///< the last liveness check of the polls
    bool names_native_engine_ = false;  ///< a caller has asked for that
};

}  // namespace druidwatch::probes
