#pragma once

#include "simulation/agent.hpp"
#include "simulation/judge/report.hpp"

namespace druidwatch::simulation {

/// An operator who restarts one server after the other, each as soon as `ok-to-stop` says yes.
/// After a `no`, the operator leaves that server out.
class RollingRestart {
  public:
    RollingRestart(World& world, Report& report);

    void step(Agent& agent);
    bool is_over() const { return left_.empty(); }

  private:
    void take(const stopping::Answer& answer);

    World& world_;
    Report& report_;
    Servers left_;
    Time asks_at_;
    Time waits_since_;
};

}  // namespace druidwatch::simulation
