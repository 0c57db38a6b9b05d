#pragma once

#include "simulation/judge/report.hpp"
#include "simulation/scenario/scenario.hpp"

namespace druidwatch::simulation {

/// Simulates the cluster of the scenario and its agents. The same scenario gives the same story.
/// `explains`: the story also has the agent's file, the evidence of alerts, and the agent's
/// verdicts at the end. Throws `std::runtime_error` if the scenario can't be played.
Report simulate(const Scenario& scenario, bool explains = false);

}  // namespace druidwatch::simulation
