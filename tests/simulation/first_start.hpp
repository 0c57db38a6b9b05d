#pragma once

#include <cstdint>
#include <string>

namespace druidwatch::simulation {

/// What became of a new user's first start.
struct FirstStart {
    bool has_file = false;
    std::string mistake{};  ///< empty if all was right
    std::string story{};    ///< the cluster, the output of `discover`, and the alerts
};

/// Draws a healthy cluster, and what the agent's host can see of it. Runs `discover`, and then an
/// agent with its file: first for ten minutes, then during an outage.
FirstStart play_first_start(std::uint64_t seed);

}  // namespace druidwatch::simulation
