#pragma once

#include <map>

#include "simulation/judge/allowances.hpp"
#include "simulation/model/server.hpp"

namespace druidwatch::simulation {

/// Counts what the judge has demanded and accepted.
struct Tally {
    struct Row {
        std::uint64_t demanded = 0;
        std::uint64_t fired = 0;
        std::uint64_t excused = 0;
    };

    std::map<std::string, Row>
        rows{};  ///< by tier and name of the alert, or by the promise to users
    /// In how many stories each allowance was used.
    std::array<std::uint64_t, allowances.size()> uses{};
    std::uint64_t stories = 0;
    Time played{0};

    void add(const Tally& other);
    void print(std::ostream& out) const;
    /// Returns whether each row of the catalog was demanded, or need not be. Prints the others.
    bool has_demanded_all(std::ostream& out) const;
    /// Returns whether no allowance was used much more often than its share. Prints the others.
    bool keeps_shares(std::ostream& out) const;
};

/// What a person got to see: an alert, or the answer of a command.
struct Outcome {
    std::string kind;  ///< "critical", "status", "ok-to-stop b1"
    std::string text;
    Time from;
    std::optional<Time> until{};  ///< of an alert that has ended
};

/// What came out of one story.
struct Report {
    std::vector<Outcome> outcomes;      ///< in the order of time
    std::vector<std::string> story;     ///< what happened and what the agent told, a line each
    std::vector<std::string> mistakes;  ///< of the agent
    Tally tally{.stories = 1};
    std::string trace{};  ///< see `Trace`; only with `Play::is_traced`

    void tell(Time now, std::string_view text);
    void complain(Time now, const std::string& mistake);
    /// `alert` may end with a node: "master NodeDown m1".
    Tally::Row& row_of(const std::string& alert);
    void excuse(Time now, const std::string& alert, Allowance allowance);
};

/// "01:35.250" after the beginning of the scenario, as in the evidence of an alert.
std::string clock_time(Time at);

}  // namespace druidwatch::simulation
