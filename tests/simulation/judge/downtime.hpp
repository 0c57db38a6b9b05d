#pragma once

#include "history/history_writer.hpp"
#include "simulation/judge/judge.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::simulation {

/// Measures how long each part of the model is down, and compares that with the first agent's
/// report.
class Downtime {
  public:
    Downtime(const World& world, const Past& past, const Judge& judge,
             const history::HistoryWriter& archive, Report& report)
        : world_(world), past_(past), judge_(judge), archive_(archive), report_(report) {}

    /// Call it after each step of the model. `seen` is nullptr while the agent does not run.
    void step(const watch::ClusterSnapshot* seen);

    /// For every story: the report has the times that the agent's page has shown.
    void compare_with_health();
    /// For every story with a judge: no second is broken without a fault, or proved in an outage.
    void compare_each_second();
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
    /// What was true of a part in one second.
    struct Second {
        bool is_down;    ///< for users
        bool has_fault;  ///< it is down, or has a critical fault such as two leaders
        bool is_in_series;
        std::optional<Allowance> may_be_broken;
        std::optional<Allowance> may_be_proved;
    };
    struct Part {
        std::vector<Second> seconds;
        Total down;  ///< in the model, while the agent ran
        Total shown_broken;
        Total shown_proved;
        bool is_dated_back = false;  ///< the page has shown a series of failures
    };

    void note_second();
    std::span<const Second> around(std::size_t part, std::size_t second, milliseconds before,
                                   milliseconds after) const;
    void check_broken(std::size_t part, std::size_t second, WallTime::duration broken_for);
    void check_proved(std::size_t part, std::size_t second);
    /// Complains, unless there is an allowance.
    void note_difference(std::size_t part, std::size_t second, std::string_view text,
                         std::optional<Allowance> allowance);

    const World& world_;
    const Past& past_;
    const Judge& judge_;
    const history::HistoryWriter& archive_;
    Report& report_;
    history::ByPart<Part> parts_{};
    history::ByPart<bool> works_{true, true, true, true, true, true, true};
    Total paused_;
    std::set<std::pair<std::size_t, std::optional<Allowance>>> differences_;  ///< by part
};

}  // namespace druidwatch::simulation
