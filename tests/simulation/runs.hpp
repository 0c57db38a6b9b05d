#pragma once

#include <ostream>

#include "simulation/scenario/cases.hpp"

namespace druidwatch::simulation {

/// What is printed of the `Trace` of each story.
enum class Traces { none, checksums, whole };

struct RunOptions {
    unsigned jobs = 1;
    bool stops_at_failure = false;
    bool rewrites = false;  ///< the expected parts
    bool tells_stories = false;
    Traces traces = Traces::none;
    double usual_percent = 0;  ///< of the seeds that had a mistake in the last release
};

/// Plays the cases, and prints how each one differs from its expected part. Returns whether none
/// differs, and whether the judge finds a mistake in exactly those that are known to fail.
bool play_cases(std::vector<Case> cases, const RunOptions& options, std::ostream& out);

/// Plays the seeds, and prints each mistake and the tally. Returns whether all is right.
bool play_seeds(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                std::ostream& out);

/// Plays the seeds with `PlantedSecrets`, and prints where the agent shows a secret.
bool play_with_secrets(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                       std::ostream& out);

/// Plays the seeds with `OtherHolds`, and prints where a verdict differs.
bool play_with_other_holds(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                           std::ostream& out);

/// Plays `odd_scenarios`, and prints each scenario with a mistake.
bool play_odd_answers(const RunOptions& options, std::ostream& out);

/// Plays a new user's first start for each seed, and prints each mistake.
bool play_first_starts(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                       std::ostream& out);

}  // namespace druidwatch::simulation
