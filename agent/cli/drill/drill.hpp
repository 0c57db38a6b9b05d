#pragma once

#include <map>

#include "cli/api_client/agent_view.hpp"
#include "cli/drill/drill_report.hpp"

namespace druidwatch::cli {

/// Collects what an agent tells during a drill. What was already wrong in the first view does not
/// belong to the drill.
class Drill {
  public:
    explicit Drill(const AgentView& first);

    /// Takes a later view of the agent.
    void take_view(const AgentView& view);

    /// Takes the events that the agent's history has since the drill began. They may be told
    /// several times.
    void take_events(const std::vector<ApiEvent>& events);

    void take_incidents(boost::json::array incidents) { report_.incidents = std::move(incidents); }

    /// Counts that the agent was asked and did not answer.
    void count_missing_answer() {
        ++report_.unanswered;
        report_.agent_is_silent = true;
    }

    /// Whether the drill is over: something was detected, all of it has ended, rows have come since
    /// the last change of a leader, and nothing has changed for `calm_for`.
    bool over() const;

    DrillReport report() const;

    /// What has been seen since the last call, one line each.
    std::vector<std::string> take_news();

    static constexpr seconds calm_for{5};

  private:
    void open_or_close(const AgentView& view);
    void evaluate(const ApiCluster& cluster, WallTime now);
    void follow_streams(const ApiCluster& cluster, WallTime now);
    void begin_at(WallTime at);
    DrillAlert* opening_of(const std::string& id);
    bool is_quiet() const;

    DrillReport report_;
    /// The id of each earlier alert, and since when it lasts.
    std::map<std::string, WallTime> before_;
    std::map<std::string, DrillVerdict> verdict_before_;  ///< by cluster
    std::map<std::string, DrillVerdict> verdict_;
    WallTime last_change_;
    std::vector<std::string> news_;
};

}  // namespace druidwatch::cli
