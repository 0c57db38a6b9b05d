#pragma once

#include "cli/discover/found.hpp"

namespace druidwatch::cli::discovering {

/// The ZooKeeper members to watch, and who named them.
struct Members {
    std::vector<Endpoint> endpoints;  ///< empty if nobody named any
    std::string source;
    std::size_t voters = 0;  ///< how many members ZooKeeper has; 0 if it does not tell
};

/// Decides which members to watch. It takes the client addresses that ZooKeeper tells, if it tells
/// all of them; else the addresses that Druid's masters use; else the members that were asked.
Members members_of(const Found& found);

}  // namespace druidwatch::cli::discovering
