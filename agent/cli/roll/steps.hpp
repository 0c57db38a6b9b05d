#pragma once

#include <deque>
#include <expected>

#include "cli/roll/settings.hpp"
#include "stopping/answer.hpp"

// The steps of one run. This does no I/O.

namespace druidwatch::cli::rolling {

using Node = stopping::PlannedNode;

/// Nodes that stop together.
struct Step {
    std::vector<Node> nodes;
    std::string host{};                     ///< set if all of this host stops
    std::vector<std::string> objections{};  ///< when the plan was made
    bool is_postponed = false;

    /// "historical h1:8083, h2:8083", or "host data3"
    std::string title() const;
    /// As the API takes it: "node=h1:8083&node=h2:8083"
    std::string query() const;
    /// Those of this kind, as `Kind` names it.
    std::vector<Node> nodes_of(std::string_view kind) const;
};

using Steps = std::deque<Step>;

/// Takes the steps of a plan that the settings select. The first step of each kind has one node, so
/// that a bad release breaks only one. Throws if `plan` is no answer of an agent.
std::expected<Steps, std::string> read_steps(const boost::json::value& plan,
                                             const Settings& settings);

/// Leaders may have changed since the plan was made. If the first step has one, this moves it
/// behind the steps of its kind that have none.
void put_leader_last(Steps& steps, const std::vector<std::string>& leaders);

/// For `--dry-run`.
std::string describe(const Steps& steps, const Settings& settings);

/// The command line that restarts these steps, for a shell.
std::string command_for(const Steps& steps, const Settings& settings);

/// As a person would type it into a shell.
std::string as_command_line(const Program& words);

/// "&node=h1%3A8083"
std::string parameter(std::string_view key, std::string_view value);

}  // namespace druidwatch::cli::rolling
