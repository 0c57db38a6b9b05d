#pragma once

#include "exporters/web/runbooks/addresses.hpp"

namespace druidwatch::exporters {

/// The values for one block of commands.
struct CommandValues {
    std::map<std::string, NodeAddress, std::less<>> nodes{};  ///< by the example: "zk2"
    std::string cluster{};  ///< empty if the agent watches no other one
    std::string base_path = "/druid";
    std::optional<std::string> druid_user{};  ///< nullopt if Druid needs no login
    std::string database_user = "druid";      ///< Druid's
    std::string supervisor{};
    std::string data_source{};
    std::string web_user{};  ///< empty if the agent needs no login
};

/// "zk" for "zk2"; empty if the word is no example of a node.
std::string_view kind_of_example(std::string_view word);

/// Replaces the examples in shell commands, and writes a loop over nodes as one command for each.
///
/// A value may pass two shells and SQL or JSON, so no quoting fits everywhere. Therefore only a
/// value that needs no quoting is filled in. For any other value, and for a missing one, the
/// command gets a word such as THE_MASTER. It never keeps "master2", which may be a real host.
std::string filled_commands(std::string_view commands, const CommandValues& values);

/// Replaces the example of Druid's user in SQL statements.
std::string filled_statements(std::string_view statements, const CommandValues& values);

}  // namespace druidwatch::exporters
