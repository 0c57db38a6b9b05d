#include <cstdio>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "cli/commands/commands.hpp"
#include "cli/default_config.hpp"
#include "cli/look_once.hpp"
#include "cli/nagios.hpp"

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
    // The search and the questions each get one half.
    if (options.timeout && !options.address.empty()) *options.timeout /= 2;
    const auto startup = prepare(options);
    if (!startup) return tell(nagios_unknown(startup.error()));
    auto result = nagios_result(*look_once(*startup, options));
    for (const auto& gap : startup->gaps) result.text += "not found: " + gap + "\n";
    result.text += describe_config(options) + "\n";
    return tell(result);
}

}  // namespace druidwatch::cli
