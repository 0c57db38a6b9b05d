#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/time.hpp"
#include "cli/arguments/flags.hpp"
#include "cli/discover/given.hpp"
#include "cli/roll/settings.hpp"
#include "invariants/catalog.hpp"
#include "os/log.hpp"

namespace druidwatch::cli {

enum class RulesFormat { prometheus, alertmanager, kubernetes };
enum class OutputFormat { text, json, markdown };

/// The values of the command line. Flags are named as in Prometheus's own tools. No flag takes a
/// secret.
struct Options {
    Command command = Command::run;
    /// The command whose help is asked for; nullopt: all commands.
    std::optional<Command> help_of{};
    std::string config_file;  ///< empty: a quickstart on localhost is watched
    /// The user named no file, and the packaged one was found.
    bool config_file_is_default = false;
    bool syntax_only = false;
    bool auto_reload = false;
    std::vector<Endpoint> listen{{"", 19105}};  ///< at least one; without a host: every address
    bool systemd_socket = false;                ///< serve on the sockets of systemd instead
    std::vector<int> sockets{};                 ///< those of systemd; `listen` has their addresses
    std::string web_config_file;                ///< empty: plain HTTP, no users
    std::string external_url;                   ///< without a slash at the end; empty: not given
    /// The URL of the page as seen from this host. `run` sets it.
    std::string page_url;
    /// "" or "/prefix". By default, the path of the external URL.
    std::string route_prefix;
    RulesFormat rules_format = RulesFormat::prometheus;
    std::string runbooks;  ///< where the links in rules lead; empty: to an agent
    OutputFormat format = OutputFormat::text;
    std::string url = "http://localhost:19105";  ///< the agent to ask; without a slash at the end
    /// How to ask it; empty: without login, and with the system's certificate authorities.
    std::string http_config_file;
    std::string user{};  ///< of the agent's web login; empty: as in `http_config_file`
    bool watch = false;
    std::optional<milliseconds> timeout{};  ///< for `drill` and `check`; nullopt: their default
    /// The address from which the cluster is found; for `replay`, where the recording is.
    std::string address;
    discovering::Given given{};
    std::optional<WallTime> at{};  ///< for `status`; nullopt: now
    std::optional<WallTime> from{};
    std::optional<WallTime> to{};
    std::string incident{};  ///< its id, for `report`
    std::string out = "druidwatch.recording";
    bool anonymous = false;
    std::optional<std::string> cluster_name{};
    invariants::Severity severity = invariants::Severity::warning;  ///< for `test-alert`
    bool is_largest = false;                                        ///< its message
    std::string stop_query{};  ///< the request of `ok-to-stop`, as the API takes it
    /// The path and query of the API by which `maintenance` changes a window; empty: it lists them.
    std::string window_change{};
    rolling::Settings roll{};
    double objective = 0;            ///< of `report`, in percent; 0: that of the configuration
    std::string runbook = "README";  ///< the name of the runbook to print
    bool has_url = false;
    milliseconds wait{};
    os::LogLevel log_level = os::LogLevel::info;
    os::LogFormat log_format = os::LogFormat::logfmt;
    std::vector<std::string> warnings{};  ///< about flags that have no effect
};

struct UsageError {
    std::string message;             ///< "unknown command `chekc`: did you mean `check`?"
    Command command = Command::run;  ///< the command, as far as it was understood
};

/// Reads the command line. `arguments` does not have the program's name. `default_url` is the value
/// of DRUIDWATCH_URL.
std::expected<Options, UsageError> parse_options(const std::vector<std::string>& arguments,
                                                 std::string_view default_url = {});

}  // namespace druidwatch::cli
