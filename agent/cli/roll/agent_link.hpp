#pragma once

#include <functional>

#include "cli/roll/program.hpp"
#include "cli/roll/steps.hpp"
#include "stopping/roll_state.hpp"

namespace druidwatch::cli::rolling {

/// The body of the agent's answer, or why there is none.
using Reply = std::expected<std::string, std::string>;

/// What a run needs from outside. The simulation has its own.
struct Surroundings {
    std::function<net::Task<Reply>(std::string path)> get;
    std::function<net::Task<Reply>(std::string path)> post;
    std::function<net::Task<Trouble>(Call call)> run;
    std::function<void(const std::string& lines)> say;
};

/// An answer of `ok-to-stop`. An agent that does not answer gives `unknown`.
struct Advice {
    std::string answer = "unknown";
    bool is_final = false;
    std::string text{};
    std::string problems{};         ///< the text without its advice, which a run may have followed
    std::set<std::string> risks{};  ///< of its objections, as `--accept` names them
    boost::json::value whole{};

    bool is_yes() const { return answer == "yes"; }
};

/// The requests of one run to the agent, and the agent's last answer about the cluster.
class AgentLink {
  public:
    /// `run` is a text that no other run has.
    AgentLink(const Surroundings& outside, std::string cluster, std::string run)
        : outside_(outside), state_{.cluster = std::move(cluster)}, run_(std::move(run)) {}

    const stopping::RollState& state() const { return state_; }
    /// Claims the cluster, and renews `state`. It is a trouble if another run has the cluster.
    net::Task<Trouble> renew();
    net::Task<void> release();

    net::Task<Advice> ask(std::string query, std::set<stopping::Risk> accepted);

    /// `nodes` and `terms` are parts of the query. A window for the same nodes replaces the last
    /// one.
    net::Task<Trouble> begin_window(std::string nodes, std::string terms);
    /// Whether `state` says that the last window has ended.
    bool has_window_ended() const { return state_.window == window_ && !state_.is_window_open; }
    /// Ends the windows of this run that are still open.
    net::Task<Trouble> end_windows();

  private:
    std::string in_cluster(const std::string& query) const;

    const Surroundings& outside_;
    stopping::RollState state_;
    std::string run_;
    std::string window_;                  ///< the id of the last one
    std::set<std::string> open_windows_;  ///< the nodes of each one that may be open, as a query
};

}  // namespace druidwatch::cli::rolling
