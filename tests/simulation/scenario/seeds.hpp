#pragma once

#include "simulation/scenario/scenario.hpp"

namespace druidwatch::simulation {

/// Each round of seeds plays each kind of fault alone once, for long enough to demand its
/// alerts.
constexpr std::uint64_t seeds_of_a_round = 500;

/// Draws a cluster, each key of the file, and the faults. The same seed gives the same scenario,
/// until the table of faults changes.
Scenario draw_scenario(std::uint64_t seed);

}  // namespace druidwatch::simulation
