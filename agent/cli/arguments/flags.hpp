#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace druidwatch::cli {

enum class Command {
    run,
    check,
    status,
    audit,
    ok_to_stop,
    roll,
    maintenance,
    discover,
    drill,
    report,
    replay,
    record,
    test_alert,
    runbook,
    rules,
    version,
    config_check,
    help
};

/// A command that can be given as the first word of the command line.
struct NamedCommand {
    std::string_view name;
    Command command;
    std::string_view help;      ///< its line in the list of commands
    std::string_view usage;     ///< what follows the name: "ADDRESS [FLAGS]"
    std::string_view example;   ///< the same, as a person would type it
    std::string_view detail{};  ///< for the help of this command: what it does, and its exit status
    int usage_error = 2;        ///< the exit status if its command line has a mistake
};

/// A flag of the command line. Each flag is declared only once: parsing, help and the checks of the
/// documents use the declaration.
struct Flag {
    std::string_view name;         ///< "config.file"
    std::string_view placeholder;  ///< "FILE"; empty: the flag has no value
    std::string_view help;
    std::uint32_t accepted_by;  ///< one bit for each command
    bool repeated = false;      ///< may be given more than once
    /// One bit for each command. Some commands accept a flag and ignore it, because older versions
    /// accepted it. Their help does not show it.
    std::uint32_t used_by = ~0U;

    bool is_of(Command command) const { return has(accepted_by, command); }
    bool is_shown_for(Command command) const { return is_of(command) && has(used_by, command); }

  private:
    static bool has(std::uint32_t set, Command command) {
        return (set >> static_cast<int>(command) & 1U) != 0;
    }
};

std::span<const NamedCommand> named_commands();
std::span<const Flag> all_flags();

/// nullopt if no command has this name.
std::optional<Command> find_command(std::string_view name);

/// `command` must be one that has a name.
const NamedCommand& named(Command command);

/// Whether the command can find a cluster by an address.
bool takes_address(Command command);

std::vector<Flag> flags_of(Command command);

}  // namespace druidwatch::cli
