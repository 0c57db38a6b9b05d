#pragma once

#include "cli/arguments/options.hpp"
#include "probes/gate/open_counts.hpp"

// Keeps `probes::OpenCounts` from one run of a command to the next run with the same configuration
// file or address.

namespace druidwatch::cli {

probes::OpenCounts read_open_counts(const Options& options);
void save_open_counts(const Options& options, const probes::OpenCounts& counts);

}  // namespace druidwatch::cli
