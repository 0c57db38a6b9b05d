#pragma once

#include <array>
#include <memory>
#include <vector>

#include "base/time.hpp"
#include "cluster/check.hpp"
#include "probes/gate/caller.hpp"

namespace druidwatch::probes {

/// What is known of a request that was sent.
struct SentRequest {
    std::string what{};  ///< "GET /druid/coordinator/v1/leader"
    Monotonic asked{};
    Monotonic due{};  ///< after this time, the request hangs
    Sender sender = Sender::poll;
    cluster::Cost cost = cluster::Cost::may_block;
    bool is_over = false;      ///< it was answered, or its connection has ended
    bool may_be_lost = false;  ///< see `BlockingRequestPolicy::note_interruption`
};

/// Decides whether a node may get a request that may block. It does no I/O.
///
/// At most two such requests are open at a node. Usually, the polls have one place, and the callers
/// on demand have the other one. So a long list for `ok-to-stop` delays no alert. While a request
/// hangs, only the polls go on: a poll that hangs is followed by one more after three minutes. A
/// request that waits for the metadata store holds back only polls of its own kind, because the
/// others must still show whether the leader works. A sample query that hangs is followed by a
/// second one at once. A request that waits for a task is sent only while no other one is open, and
/// holds back only its own kind.
class BlockingRequestPolicy {
  public:
    using Request = std::shared_ptr<SentRequest>;

    static constexpr std::size_t most_open = 2;
    static constexpr milliseconds next_poll_after = 3min;
    /// One read may hang on a dead connection of Druid's pool while new connections work. So no
    /// page may rest on a single read.
    static constexpr milliseconds next_test_of_store_after = 20s;
    /// After this time, a request that hangs is given up, and its place is free. Druid's thread may
    /// stay busy for ever, and Jetty has 40. So the time doubles with each one that is given up.
    static constexpr milliseconds first_patience = 15min;
    static constexpr milliseconds longest_patience = 24h;
    /// After a missed deadline, the pauses get longer until an answer comes in time.
    static constexpr milliseconds longest_pause = 1min;

    /// A Broker answers 504 at the query's timeout, although a thread of a Historical may go on
    /// with the query. So the place of such a query stays taken for this time.
    static constexpr milliseconds taken_after_timeout = 20s;

    /// Drops the requests that are over or given up. Call it before `allows`.
    void update(Monotonic now);
    bool allows(Sender sender, cluster::Cost cost, Monotonic now) const;

    /// When the place of a query with a 504 is free again, if no other place is free; else nullopt.
    std::optional<Monotonic> place_free_at() const;

    /// Oldest first.
    const std::vector<Request>& open() const { return open_; }

    void note_sent(Request request) { open_.push_back(std::move(request)); }
    /// Older requests for the same thing are dropped, because the node has recovered.
    void note_in_time(const SentRequest& request);
    /// Druid has answered a query with 504.
    void note_timeout_in_druid(Monotonic now) { taken_until_.push_back(now + taken_after_timeout); }
    /// `interval`: how often the sender usually asks.
    void note_overdue(const SentRequest& request, milliseconds interval);
    /// The node was silent, or its term as a leader has changed. The network may have lost the open
    /// requests, or Druid may never answer them. So they count for three minutes only.
    void note_interruption();

  private:
    struct Pause {
        milliseconds length{};
        Monotonic until{};
    };

    std::vector<Request> open_;
    /// For each place that stays taken after a 504; earliest first.
    std::vector<Monotonic> taken_until_;
    std::array<Pause, 2> pauses_{};  ///< by Sender
    milliseconds patience_ = first_patience;
    std::string last_given_up_;
};

}  // namespace druidwatch::probes
