#include "cli/arguments/help.hpp"

#include <fmt/format.h>

#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

constexpr std::size_t help_columns = 100;

std::string flag_line(const Flag& flag) {
    constexpr std::size_t indent = 33;
    auto name = fmt::format("  {}--{}", flag.name == "help" ? "-h, " : "", flag.name);
    if (!flag.placeholder.empty()) name += fmt::format("={}", flag.placeholder);
    return fmt::format("{:<{}}{}\n", name, indent, wrapped(flag.help, indent, help_columns));
}

std::string help_of_all() {
    std::string text =
        "druidwatch watches the high availability of Apache Druid clusters.\n\n"
        "Usage: druidwatch [COMMAND] [FLAGS]\n"
        "A first look: druidwatch check http://router:8888\n\nCommands:\n";
    for (const auto& known : named_commands()) {
        text += fmt::format("  {:<12}{}\n", known.name, known.help);
    }
    return text + "\n`druidwatch COMMAND --help` explains one command and its flags.\n";
}

}  // namespace

std::string help_text(std::optional<Command> command) {
    if (!command) return help_of_all();
    const auto& it = named(*command);
    auto text = fmt::format("{}\n\nUsage: druidwatch {} {}\n", wrapped(it.help, 0, help_columns),
                            it.name, it.usage);
    text += fmt::format("Example: druidwatch {}{}{}\n", it.name, it.example.empty() ? "" : " ",
                        it.example);
    if (takes_address(*command))
        text += "\n" +
                wrapped(
                    "ADDRESS is the URL of any Druid process (http://router:8888), a ZooKeeper "
                    "member (zk1:2181), or Druid's folder conf or its common.runtime.properties. "
                    "druidwatch finds the cluster from there, and needs no configuration file.",
                    0, help_columns) +
                "\n";
    if (!it.detail.empty()) text += "\n" + wrapped(it.detail, 0, help_columns) + "\n";
    text += "\nFlags:\n";
    for (const auto& flag : flags_of(*command)) text += flag_line(flag);
    return text;
}

}  // namespace druidwatch::cli
