#pragma once

#include <string>
#include <string_view>

#include "cli/api_client/agent_view.hpp"
#include "cli/terminal.hpp"

/// The parts of a status screen. Each has whole lines.
namespace druidwatch::cli {

/// Of more Historicals, workers, supervisors or data sources, only those in trouble get a row.
constexpr std::size_t most_with_a_row = 10;
constexpr std::string_view column_gap = "  ";

/// The tiers of a cluster and their nodes as a table.
std::string tier_table(const ApiCluster& cluster, WallTime now, const Look& look);

/// How fresh each data source is; empty if the agent tells of none.
std::string data_source_table(const ApiCluster& cluster, const Look& look);

/// What is wrong in a cluster, causes before their consequences; empty if nothing is.
std::string alert_list(const AgentView& view, std::string_view cluster, const Look& look);

/// The open maintenance windows; empty if there is none.
std::string window_list(const ApiCluster& cluster, const Look& look);

/// What could not be checked, with each reason only once; empty if everything could be.
std::string unknown_list(const ApiCluster& cluster, const Look& look);

/// What the agent does not watch, each with its remedy.
std::string unwatched_list(const ApiCluster& cluster, const Look& look);

}  // namespace druidwatch::cli
