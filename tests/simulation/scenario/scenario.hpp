#pragma once

#include "simulation/model/setup.hpp"

namespace druidwatch::simulation {

using Words = std::vector<std::string>;

/// A fault, or a command of the operator: "at 20s kill m1 m2 for 1m".
struct Step {
    std::vector<milliseconds> times;  ///< since the beginning of the scenario
    std::string verb;
    Words words{};
    std::optional<milliseconds> lasts{};  ///< nullopt: until the end

    int percent = 100;  ///< "30%": the fault hits only this share of the requests
    /// "12s/15s": the fault comes for 12 s in each 15 s. Both are 0 if it has no breaks.
    milliseconds turn{0};
    milliseconds every{0};
};

/// The least urgent alerts that the expected part has. A page is a critical alert that names no
/// other alert as its cause.
enum class Shown { pages, critical, warning, info };

/// All that decides a story: a cluster, the agent's file, and what happens when. A person writes
/// it, or a seed draws it. tests/simulation/README.md has the keys.
struct Scenario {
    /// How the story is played, and what is shown of it.
    struct Play {
        std::size_t timing = 1;  ///< draws when the agent asks, and how long a start takes
        milliseconds agent_starts{0};
        milliseconds until{0};  ///< 0: until the agent is calm
        Shown show = Shown::warning;
        bool is_judged = true;
        bool is_replayed = false;  ///< from the agent's recording
        std::string capture{};
        bool is_traced = false;        ///< only `--trace` and `--checksums` set it
        bool has_other_holds = false;  ///< see `OtherHolds`; only `--other-holds` sets it
        std::uint64_t secrets = 0;     ///< the seed of `PlantedSecrets`; only `--secrets` sets it
    };

    Setup setup{};
    Play play{};
    std::vector<Step> steps{};
    bool is_known_to_fail = false;
};

Words words_of(std::string_view line);

/// Reads a text such as this one. Throws `std::runtime_error` with the cause if it can't.
///
///     cluster brokers=3 store=patroni
///     file zookeeper=no routers=no
///     at 20s lose-host m1 m2 for 2m
///     at 50s status
Scenario read_scenario(std::string_view text);

/// The text that `read_scenario` reads as `scenario`, without the keys that have their usual value.
std::string text_of(const Scenario& scenario);

}  // namespace druidwatch::simulation
