#pragma once

#include "cli/roll/roll.hpp"
#include "simulation/agent.hpp"
#include "simulation/judge/report.hpp"
#include "simulation/scenario/scenario.hpp"

namespace druidwatch::simulation {

/// One run of `druidwatch roll`, with its real code. The operator's program restarts a server of
/// the model. The run must end before the agent does, because it shares the agent's loop.
class RollCommand {
  public:
    /// Restarts these servers, in the order of the agent's plan.
    RollCommand(World& world, Agent& agent, const Servers& servers, Report& report);

    bool is_over() const { return !running_.running(); }
    /// When it has last stopped a server.
    std::optional<Time> last_stop() const { return last_stop_; }

  private:
    net::Task<void> run();
    net::Task<cli::rolling::Trouble> restart(cli::rolling::Call call);
    net::Task<cli::rolling::Reply> ask(std::string path);

    World& world_;
    Agent& agent_;
    Report& report_;
    cli::rolling::Roll roll_;
    Servers in_window_;
    Words restarted_;
    std::optional<Time> last_stop_;
    net::TaskHandle running_;
};

}  // namespace druidwatch::simulation
