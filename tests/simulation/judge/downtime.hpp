#pragma once

#include "history/history_writer.hpp"
#include "simulation/judge/report.hpp"
#include "simulation/model/world.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::simulation {

/// Measures how long each part of the model is down, and compares that with the first agent's
/// report.
class Downtime {
  public:
    Downtime(const World& world, const history::HistoryWriter& archive, Report& report)
        : world_(world), archive_(archive), report_(report) {}

    /// Call it after each step of the model. `seen` is nullptr while the agent does not run.
    void step(const watch::ClusterSnapshot* seen);

    /// For every story: the report has the times that the agent's page has shown.
    void compare_with_health();
    /// For the command `report`. Returns the causes of the incidents, and their parts.
    std::string compare_with_model();

  private:
    /// The time in which something was true.
    struct Total {
        milliseconds time{0};
        int periods = 0;
        bool is_true = false;

        void step(bool is_true_now);
    };
    struct Part {
        Total down;  ///< in the model, while the agent ran
        Total shown_broken;
        Total shown_proved;
    };

    const World& world_;
    const history::HistoryWriter& archive_;
    Report& report_;
    history::ByPart<Part> parts_{};
    history::ByPart<bool> works_{true, true, true, true, true, true, true};
    Total paused_;
};

}  // namespace druidwatch::simulation
