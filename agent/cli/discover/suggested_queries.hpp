#pragma once

#include <vector>

#include "cluster/data/size_answers.hpp"
#include "config/named_query.hpp"

namespace druidwatch::cli::discovering {

/// Suggests a small groupBy for the largest data sources. It needs no column but `__time`.
std::vector<config::NamedQuery> suggested_queries(const cluster::LoadedSizes& sizes, WallTime now);

}  // namespace druidwatch::cli::discovering
