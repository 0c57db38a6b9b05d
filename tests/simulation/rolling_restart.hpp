#pragma once

#include "simulation/agent.hpp"
#include "simulation/judge/report.hpp"

namespace druidwatch::simulation {

/// An operator who restarts one server after the other, each as soon as `ok-to-stop` says yes.
/// After a `no`, the operator leaves that server out.
class RollingRestart {
  public:
    /// The first of `servers` is restarted first.
    RollingRestart(World& world, const Servers& servers, Report& report)
        : world_(world), report_(report), left_(servers.rbegin(), servers.rend()) {}

    void step(Agent& agent);
    bool is_over() const { return left_.empty(); }

  private:
    void take(const stopping::Answer& answer);

    World& world_;
    Report& report_;
    Servers left_;
    Time asks_at_ = world_.now;
    Time waits_since_ = world_.now;
    net::TaskHandle asking_;
};

}  // namespace druidwatch::simulation
