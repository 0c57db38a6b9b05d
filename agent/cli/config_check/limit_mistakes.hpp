#pragma once

#include "config/load.hpp"

namespace druidwatch::cli {

/// Finds the entries of `druid.data_sources` whose limits can't work.
std::vector<config::ConfigError> mistakes_in_limits(const config::ConfigFile& file);

}  // namespace druidwatch::cli
