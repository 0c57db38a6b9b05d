#pragma once

#include "cli/arguments/options.hpp"

// The commands of druidwatch. Each returns the exit status of the program.

namespace druidwatch::cli {

/// Runs the agent until SIGTERM or SIGINT. Exit status: 0, or 1 if it could not start.
int run(const Options& options);

/// Runs every check once and prints the result for Nagios on standard output. Exit status: 0 ok,
/// 1 warning, 2 critical, 3 something could not be checked.
int check(const Options& options);

/// Prints what a running agent knows, once or every second. Exit status: `exit_status` of what was
/// printed last; 3 if the agent could not be asked.
int status(const Options& options);

/// Checks a cluster against what Druid's documentation and web console ask of a highly available
/// one. Prints each requirement with its evidence. Exit status: 0 all are kept, 1 one is broken, 3
/// one could not be checked.
int audit(const Options& options);

/// Asks the address and prints a configuration of its cluster, with comments. Exit status: 0; 1 if
/// nothing was found or the result can't be loaded; 2 if the address is not valid.
int discover(const Options& options);

/// Watches a running agent while a person breaks something and repairs it, and prints what the
/// agent reported. Ends when all is well again, at the time limit of the options, or at an
/// interrupt. Exit status: `exit_status` of the report; 3 if the agent could not be asked.
int drill(const Options& options);

/// Prints the availability and the incidents of a period, or one incident. Exit status: 0, or 1
/// with the reason.
int report(const Options& options);

/// Evaluates a recording again and prints what happened. With a configuration file, prints what
/// would have been different with it. Exit status: 0, or 1 if the recording can't be read.
int replay(const Options& options);

/// Saves the recording of a running agent as one file. Exit status: 0, or 1 with the reason.
int record(const Options& options);

/// Prints rules for Prometheus, or a configuration for Alertmanager. They follow from the catalog
/// and the overrides of the configuration. Reads no secret and asks no server. Exit status: 0, or 1
/// with every error of the configuration.
int rules(const Options& options);

/// Sends a harmless alert to each receiver, and resolves it. Exit status: 1 if any receiver fails.
int test_alert(const Options& options);

/// Prints a runbook. With --url, that agent fills it in. Exit status: 0, or 1 if there is none.
int runbook(const Options& options);

/// Says whether nodes may stop now. Exit status: 0 yes, 1 not now, 2 no, 3 unknown.
int ok_to_stop(const Options& options);

/// Restarts nodes with the operator's programs, which get `environment`. Exit status: see
/// `rolling::Ending`.
int roll(const Options& options, const std::vector<std::string>& environment);

/// Begins, ends or lists maintenance windows at a running agent. Exit status: 0, or 1 with the
/// reason.
int maintenance(const Options& options);

}  // namespace druidwatch::cli
