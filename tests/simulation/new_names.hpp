#pragma once

#include <ostream>

namespace druidwatch::simulation {

/// Gives pods, data sources, supervisors and tasks new names every few minutes, for days. Returns
/// whether the agent's memory has stopped growing by the last day.
bool check_new_names(std::ostream& out);

}  // namespace druidwatch::simulation
