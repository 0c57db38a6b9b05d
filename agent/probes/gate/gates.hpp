#pragma once

#include <unordered_map>

#include "probes/gate/gate.hpp"
#include "probes/gate/open_counts.hpp"

namespace druidwatch::probes {

/// Has the gate of each node of Druid that this process asks, and the only HTTP clients for Druid.
/// So all callers share what is known of open requests, and their tokens.
///
/// Use it on the loop's thread only. It must outlive the loop's tasks.
class Gates {
  public:
    explicit Gates(net::Loop& loop);

    net::Loop& loop() const { return loop_; }

    /// `url` has no slash at the end. A gate also stays without a user, while a request is open.
    std::shared_ptr<Gate> of(const std::string& url);

    /// For a command: takes over what its last run has left.
    void remember(OpenCounts counts) { open_counts_ = std::move(counts); }
    /// For the end of a command: Druid logs a stack trace if a client leaves during a query. Does
    /// not wait for a request that is older than `patience`.
    net::Task<void> let_requests_end(milliseconds patience);
    /// What a command leaves if it ends now.
    OpenCounts open_counts();

  private:
    friend class Gate;

    void drop_unused();
    /// For `sqlQueryId`: "druidwatch-6479b1c3a2f10-17".
    std::string next_query_id();

    net::Loop& loop_;
    net::HttpClient quick_polls_;
    net::HttpClient blocking_polls_;  ///< so that they take no connection of the quick polls
    net::HttpClient on_demand_;       ///< so that nobody closes a connection that a poll watches
    std::unordered_map<std::string, std::shared_ptr<Gate>> gates_;
    std::size_t drops_at_ = 0;  ///< the number of gates at which `drop_unused` runs again
    OpenCounts open_counts_;
    std::int64_t started_;
    std::uint64_t queries_ = 0;
};

}  // namespace druidwatch::probes
