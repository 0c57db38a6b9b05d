#pragma once

#include <string>

#include "cli/arguments/options.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::cli {

/// The file that the packaged service reads.
inline constexpr const char* packaged_config = "/etc/druidwatch/druidwatch.yml";

/// If the user named no configuration file and the packaged one exists, sets it. Otherwise a
/// command would watch a quickstart on localhost, although the user has filled in the packaged
/// file.
Options with_default_config(Options options, const std::string& packaged = packaged_config);

/// Says which configuration a command uses, as one line without a line end.
std::string describe_config(const Options& options);

/// Prints that line to standard error, unless the user named the file.
void report_default_config(const Options& options);

/// Says what to give instead, if the command has only tried the quickstart's default addresses, and
/// found no server there; else an empty text. Druid then probably runs elsewhere.
std::string lack_of_quickstart(const Options& options, const watch::Snapshot& seen);

}  // namespace druidwatch::cli
