#pragma once

#include <string>

#include "cli/api_client/agent_view.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {

/// The view as a person reads it in a terminal. For each cluster: the verdict, the tiers with their
/// nodes, what is wrong with its evidence, and what could not be checked.
std::string status_screen(const AgentView& view, const Look& look);

/// Cuts `text` to the lines that the terminal has. The last line tells how many are missing.
std::string fitted(const std::string& text, const Look& look);

}  // namespace druidwatch::cli
