#include <fmt/format.h>

#include "alerting/runbooks.hpp"
#include "cli/commands/commands.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {

int runbook(const Options& options) {
    std::string_view name = options.runbook;
    if (name.ends_with(".md")) name.remove_suffix(3);
    const auto* found = alerting::find_runbook(name);
    if (!found) {
        print_message(
            fmt::format("there is no runbook `{}`: write a name such as role/NoLeader. `druidwatch "
                        "runbook` lists all",
                        name));
        return 1;
    }
    fmt::print("{}", found->body);
    return 0;
}

}  // namespace druidwatch::cli
