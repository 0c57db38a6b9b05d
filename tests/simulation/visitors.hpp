#pragma once

#include <ostream>

namespace druidwatch::simulation {

/// Lets scrapers of `/probe` and callers of `ok-to-stop` visit an agent for ten minutes, and counts
/// at Druid's side what they cause. Returns whether the limits of docs/safety.md are kept.
bool check_visitors(std::ostream& out);

}  // namespace druidwatch::simulation
