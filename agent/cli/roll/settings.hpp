#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "stopping/request.hpp"

namespace druidwatch::cli::rolling {

/// A program with its arguments; empty if the operator has given none.
using Program = std::vector<std::string>;

/// What the command line says about one run of `druidwatch roll`.
struct Settings {
    std::string cluster{};
    std::string plan_query = "plan=true";  ///< with the hosts, zones and kinds
    /// Empty: all of the plan. They may be too many for a URL, so the run selects them itself.
    std::vector<std::string> nodes{};
    bool by_host = false;
    std::set<stopping::Risk> accepted{};

    milliseconds wait = 2h;       ///< for one yes. The task of a stream runs for an hour
    milliseconds length = 30min;  ///< of one window
    std::string reason = "rolling restart";

    Program restart{};
    Program disable_worker{};
    Program enable_worker{};
    Program switchover{};
    bool is_dry_run = false;

    /// The flags of the command that goes on: all but those that select nodes.
    std::vector<std::string> lasting_flags{};
};

}  // namespace druidwatch::cli::rolling
