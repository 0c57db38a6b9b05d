#pragma once

#include "simulation/judge/report.hpp"

namespace druidwatch::simulation {

/// Each round of seeds plays each kind of fault alone once, for long enough to demand its
/// alerts.
constexpr std::uint64_t seeds_of_a_round = 500;

/// Simulates a cluster and its agents while things fail. The same seed gives the same story.
/// `explains`: the story also has the evidence of alerts, and the agent's verdicts at a mistake.
Report simulate(std::uint64_t seed, bool explains = false);

}  // namespace druidwatch::simulation
