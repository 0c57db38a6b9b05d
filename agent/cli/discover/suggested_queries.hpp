#pragma once

#include <set>

#include "cluster/data/size_answers.hpp"
#include "config/named_query.hpp"

namespace druidwatch::cli::discovering {

/// Suggests a query of freshness for each stream, and a small groupBy for the largest data sources.
/// They need no column but `__time`. `streams`: the data sources of the supervisors.
std::vector<config::NamedQuery> suggested_queries(const std::set<std::string>& streams,
                                                  const cluster::LoadedSizes& sizes, WallTime now);

}  // namespace druidwatch::cli::discovering
