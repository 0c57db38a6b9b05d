#pragma once

#include <list>

#include "simulation/judge/users.hpp"
#include "simulation/roll_command.hpp"
#include "simulation/rolling_restart.hpp"
#include "simulation/scenario/scenario.hpp"

namespace druidwatch::simulation {

/// Runs the commands of a scenario, and puts their answers into the report.
class Operator {
  public:
    Operator(World& world, const Alertmanager& alertmanager, Report& report)
        : world_(world), alertmanager_(alertmanager), report_(report) {}

    static bool is_command(const Step& step);

    /// `agent` is nullptr while the first agent does not run. `on_ok` is called if `check` exits
    /// with 0.
    void run(const Step& command, Agent* agent, const std::function<void()>& on_ok);
    /// Call it after each step of the model.
    void step(Agent* agent);
    /// Call it before the first agent ends.
    void leave_agent();

    bool restarts() const { return rolling_restart_.has_value(); }
    /// When `roll` has last stopped a server.
    std::optional<Time> last_stop_of_roll() const {
        return roll_ ? roll_->last_stop() : std::nullopt;
    }
    bool is_done() const {
        return waiting_ == 0 && (!rolling_restart_ || rolling_restart_->is_over()) &&
               (!roll_ || roll_->is_over());
    }

  private:
    void tell(std::string kind, std::string text, Time asked);
    void look_at_picture(const Agent& agent);
    void explain(const Words& alerts);
    void begin_window(const Step& command, Agent& agent);
    void ask_whether_may_stop(const Words& words, Agent& agent);

    World& world_;
    const Alertmanager& alertmanager_;
    Report& report_;
    std::optional<RollingRestart> rolling_restart_;
    std::optional<RollCommand> roll_;
    std::list<CheckCommand> checks_;
    std::list<net::TaskHandle> questions_;
    std::optional<Time> looks_until_;
    std::set<std::string> ever_red_;
    int waiting_ = 0;  ///< commands without an answer
};

}  // namespace druidwatch::simulation
