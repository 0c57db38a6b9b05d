#include "cli/main.hpp"

#include <cstdio>
#include <cstdlib>
#include <map>
#include <string>

#include <fmt/format.h>
#include <nss.h>

#include "cli/arguments/help.hpp"
#include "cli/arguments/options.hpp"
#include "cli/commands/commands.hpp"
#include "cli/config_check/config_check.hpp"
#include "cli/config_check/packaged_service.hpp"
#include "cli/default_config.hpp"
#include "cli/roll/program.hpp"
#include "cli/startup.hpp"
#include "cli/terminal.hpp"
#include "cli/version.hpp"
#include "net/mariadb/mariadb.hpp"
#include "net/postgres/postgres.hpp"
#include "net/tls/system_authorities.hpp"
#include "net/tls/tls_client.hpp"
#include "os/bundled_libraries.hpp"

namespace druidwatch::cli {
namespace {

int tell(const ConfigCheck& checked) {
    fmt::print(checked.ok ? stdout : stderr, "{}", checked.text);
    return checked.ok ? 0 : 1;
}

void use_variables(const std::map<std::string, std::string>& variables) {
    for (const auto& [name, value] : variables) ::setenv(name.c_str(), value.c_str(), 1);
}

/// The modules that nsswitch.conf names are made for the system's glibc, not for a bundled one.
/// These sources need no module.
void use_builtin_name_services() {
    __nss_configure_lookup("hosts", "files dns");
    __nss_configure_lookup("passwd", "files");
    __nss_configure_lookup("group", "files");
}

int report_misuse(const UsageError& error) {
    if (error.command == Command::check) {
        // Nagios shows only standard output.
        fmt::print("DRUID UNKNOWN - {}\n", error.message);
    } else {
        print_message(error.message);
    }
    return named(error.command).usage_error;
}

}  // namespace

int main(int argc, char** argv) {
    block_hangup(true);
    if (os::bundled_libraries()) use_builtin_name_services();
    const char* const default_url = std::getenv("DRUIDWATCH_URL");
    const auto parsed = parse_options({argv + 1, argv + argc}, default_url ? default_url : "");
    if (!parsed) return report_misuse(parsed.error());
    const auto options = with_default_config(*parsed);
    if (options.command != Command::run) {
        block_hangup(false);
        for (const auto& warning : options.warnings) print_message("warning: " + warning);
    }
    const auto environment = rolling::current_environment();
    // This must happen before the first thread starts, because `setenv` is not thread-safe.
    if (is_for_service(options.config_file)) use_variables(read_service_unit().variables);
    net::forget_postgres_environment();
    net::forget_mariadb_environment();
    net::hide_system_authorities_from_libraries();
    net::never_ask_for_pass_phrases();
    switch (options.command) {
        case Command::run:
            return run(options);
        case Command::check:
            return check(options);
        case Command::status:
            return status(options);
        case Command::audit:
            return audit(options);
        case Command::ok_to_stop:
            return ok_to_stop(options);
        case Command::roll:
            return roll(options, environment);
        case Command::maintenance:
            return maintenance(options);
        case Command::discover:
            return discover(options);
        case Command::drill:
            return drill(options);
        case Command::report:
            return report(options);
        case Command::replay:
            return replay(options);
        case Command::record:
            return record(options);
        case Command::test_alert:
            return test_alert(options);
        case Command::runbook:
            return runbook(options);
        case Command::rules:
            return rules(options);
        case Command::config_check:
            if (options.config_file_is_default) report_default_config(options);
            if (options.syntax_only) return tell(check_syntax(options.config_file));
            return tell(check_config(options.config_file, options.web_config_file));
        case Command::version:
            fmt::print("{}", version_text());
            return 0;
        case Command::help:
            fmt::print("{}", help_text(options.help_of));
            return 0;
    }
    std::unreachable();
}

}  // namespace druidwatch::cli
