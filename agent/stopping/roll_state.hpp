#pragma once

#include <expected>

#include <boost/describe/class.hpp>

#include "watch/roll_claims.hpp"
#include "watch/snapshot.hpp"

// What the agent does for `druidwatch roll`, beside `ok-to-stop` and the windows.

namespace druidwatch::stopping {

/// A run sends this every second.
struct RollRequest {
    std::string run{};
    std::string cluster{};  ///< may be empty if the agent has only one
    std::string window{};   ///< the id of the run's last window
    std::string author{};
    bool is_over = false;
};

/// Reads the query of the API: run=5e1f09ac&cluster=eu&window=0a1b2c3d&over=true
std::expected<RollRequest, std::string> parse_roll_request(std::string_view query);

/// What a run must know of its cluster. The texts are sentences.
struct RollState {
    std::string cluster{};
    std::string refusal{};  ///< empty if the cluster is the run's own
    bool has_peers = false;

    bool is_healthy = false;
    std::string summary{};
    std::string page{};  ///< of a critical alert that is sent; empty if there is none

    std::vector<std::string> leaders{};  ///< of the masters, of ZooKeeper, and the primary
    /// ZooKeeper's followers that have not joined an election lately. If their election ports are
    /// blocked, nothing shows that while the leader stays.
    std::vector<std::string> unproved_followers{};

    std::string window{};  ///< as in the request
    bool is_window_open = false;
    bool are_nodes_back = false;
    std::vector<std::string> awaited{};  ///< why the window's nodes are not back
    std::string window_ended_by{};
};
BOOST_DESCRIBE_STRUCT(RollState, (),
                      (cluster, refusal, has_peers, is_healthy, summary, page, leaders,
                       unproved_followers, window, is_window_open, are_nodes_back, awaited,
                       window_ended_by))

/// Claims the cluster for the run, or releases it. The error is a mistake in the request.
std::expected<RollState, std::string> answer_roll(const RollRequest& request,
                                                  watch::RollClaims& claims,
                                                  const watch::Snapshot& snapshot, Instant now);

}  // namespace druidwatch::stopping
