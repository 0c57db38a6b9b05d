#pragma once

#include <map>
#include <optional>

#include "cli/roll/settings.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::cli::rolling {

/// Why something could not be done, as sentences; nullopt if it was done.
using Trouble = std::optional<std::string>;

/// One start of a program of the operator.
struct Call {
    Program words;  ///< the last one is the node or the host
    std::map<std::string, std::string> variables;
};

/// The variables of this process, each as NAME=VALUE.
std::vector<std::string> current_environment();

/// Runs the program without a shell, and waits for its end. It has this terminal, so `ssh` can ask
/// for a password. If the task is cancelled, the program gets SIGTERM.
net::Task<Trouble> run_program(net::Loop& loop, std::vector<std::string> environment, Call call);

}  // namespace druidwatch::cli::rolling
