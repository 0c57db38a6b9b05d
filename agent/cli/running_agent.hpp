#pragma once

#include "cli/startup.hpp"
#include "os/log.hpp"

namespace druidwatch::cli {

/// Runs the agent until SIGTERM or SIGINT. SIGHUP reads the configuration again. Throws
/// std::runtime_error if something is not available, such as a port.
void run_agent(const Options& options, Startup startup, const os::Log& log);

}  // namespace druidwatch::cli
