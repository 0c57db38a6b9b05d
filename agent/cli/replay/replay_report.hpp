#pragma once

#include <optional>
#include <string>
#include <vector>

#include <boost/json/array.hpp>

#include "cli/terminal.hpp"
#include "recording/past.hpp"

namespace druidwatch::cli {

/// What happened, the oldest event first: each alert with its cause and evidence, and each change
/// of a leader. It begins with the alerts that fired already.
std::string replay_text(const recording::Happened& happened, const recording::Stretch& stretch,
                        const Look& look);

/// Which time was played, each gap, and each damaged place.
std::string coverage_text(const recording::Coverage& coverage, const recording::Stretch& stretch,
                          const Look& look);
boost::json::object coverage_json(const recording::Coverage& coverage,
                                  const recording::Stretch& stretch);

/// An alert that would differ with another configuration: it is new, gone, earlier, later or of
/// another severity.
struct Difference {
    std::optional<history::Event> was;    ///< empty: it did not fire
    std::optional<history::Event> would;  ///< empty: it would not fire
    std::string text;                     ///< "critical instead of warning, later by 30 s"
    Colour colour = Colour::bold;

    const history::Event& alert() const { return would ? *would : *was; }
};

/// Compares the alerts that fire in the stretch, also those that fired before it. The oldest comes
/// first.
std::vector<Difference> differences(const recording::Happened& was,
                                    const recording::Happened& would,
                                    const recording::Stretch& stretch);

/// A line for each difference.
std::string difference_text(const std::vector<Difference>& all, const Look& look);

boost::json::array difference_json(const std::vector<Difference>& all);

}  // namespace druidwatch::cli
