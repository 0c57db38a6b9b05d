#pragma once

#include "alerting/maintenance.hpp"
#include "config/values.hpp"
#include "stopping/adviser.hpp"

namespace druidwatch::watch {
class Agent;
}

namespace druidwatch::stopping {

/// A request to begin or to end a maintenance window, or to accept a loss. It names nodes as
/// `ok-to-stop` does.
struct WindowRequest {
    enum class Action { begin, end, accept_loss };

    Request nodes{};      ///< may have only the cluster, or nothing
    std::string alert{};  ///< "DruidHaReplicationLag"
    milliseconds length{0};
    std::string reason{};
    std::string author{};
    bool until_back = false;
    bool ends_all = false;

    /// "b1:8082, host h3". The same words give the same title, by which the window can be ended.
    std::string title() const;
};

/// Reads how long a window lasts: "90m", or "1 hour 30 min".
config::Parsed<milliseconds> parse_length(std::string_view text);

/// Reads the query of the API. The error says what to write instead.
///
///     node=b1:8082&host=h3&for=30m&reason=new+disks
std::expected<WindowRequest, std::string> parse_window_request(std::string_view query,
                                                               WindowRequest::Action action);

/// The windows that have begun or ended, or a sentence that says why none has.
using ChangedWindows = std::expected<alerting::Windows, std::string>;

/// A host or a zone stands for the nodes that are there now. A worker of Kubernetes without a node
/// gets no window. Call it on the agent's loop.
net::Task<ChangedWindows> begin_window(WindowRequest request, Adviser& adviser, watch::Agent& agent,
                                       net::Loop& loop);

/// In the place of a node, the request may have the id of a window.
ChangedWindows end_windows(const WindowRequest& request, watch::Agent& agent,
                           const watch::Snapshot& snapshot);

/// Returns the acceptance. The request needs no cluster if the agent has only one.
ChangedWindows accept_loss(const WindowRequest& request, watch::Agent& agent,
                           const config::Config& config, WallTime now);

}  // namespace druidwatch::stopping
