#pragma once

#include <filesystem>

#include "simulation/judge/report.hpp"
#include "simulation/scenario/scenario.hpp"

namespace druidwatch::simulation {

/// A scenario as it stands in a file, with the part below `----` that says what must come.
///
/// A word such as `discovery=static|dns` or `kill|freeze` has alternatives. Each combination of
/// them is a variant, and is played.
struct Case {
    struct Variant {
        Words choices;  ///< one for each word with alternatives
        std::string text;
    };

    std::filesystem::path file{};
    std::size_t line = 1;  ///< of its first line that is no comment
    std::string input{};   ///< with its comments
    std::string expected{};

    std::vector<Variant> variants() const;
    /// The expected part that these reports of the variants give.
    std::string result_of(const std::vector<Report>& reports) const;
};

/// Reads the cases of a file, or of each `.txt` in a folder. An empty line ends a case:
///
///     # The only Router dies.
///     at 20s kill r1 for 1m
///     ----
///     30s to 1m27s  warning: router NodeDown r1
std::vector<Case> read_cases(const std::filesystem::path& path);

/// Writes the files of these cases again.
void write_cases(const std::vector<Case>& cases);

}  // namespace druidwatch::simulation
