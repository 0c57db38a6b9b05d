#include <cstdio>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "cli/cluster_access.hpp"
#include "cli/commands/commands.hpp"
#include "cli/default_config.hpp"
#include "cli/first_view.hpp"
#include "cli/nagios.hpp"
#include "cli/startup.hpp"

namespace druidwatch::cli {

namespace {

/// Prints to standard output, because Nagios does not show standard error.
int tell(const NagiosResult& result) {
    fmt::print("{}", as_utf8(result.text));
    return result.status;
}

}  // namespace

int check(const Options& given) {
    auto options = given;
    // The search and the checks each get one half.
    if (options.timeout && !options.address.empty()) *options.timeout /= 2;
    ClusterAccess access(options);
    const auto startup = prepare(options, &access);
    if (!startup) return tell(nagios_unknown(startup.error()));
    const auto seen = access.look(*startup, watch::Purpose::check, nothing_is_unclear);
    const auto lack = lack_of_quickstart(options, *seen);
    auto result = lack.empty() ? nagios_result(*seen) : nagios_unknown({lack});
    for (const auto& obstacle : startup->obstacles) result.text += "not found: " + obstacle + "\n";
    result.text += describe_config(options) + "\n";
    return tell(result);
}

}  // namespace druidwatch::cli
