#include "cli/default_config.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "base/url.hpp"
#include "cli/terminal.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::cli {

Options with_default_config(Options options, const std::string& packaged) {
    std::error_code error;
    // A file that this user may not see is there, too: reading it says what is wrong.
    const bool is_there =
        std::filesystem::exists(packaged, error) || error == std::errc::permission_denied;
    if (options.config_file.empty() && options.address.empty() && options.given.is_empty() &&
        is_there) {
        options.config_file = packaged;
        options.config_file_is_default = true;
    }
    return options;
}

std::string describe_config(const Options& options) {
    if (!options.address.empty()) {
        return fmt::format(
            "configuration: found from {}. {}, write a file with `druidwatch discover`",
            without_login(options.address),
            options.given.is_empty() ? "For the metadata store and for alerts"
                                     : "To keep a history, or to watch more");
    }
    if (options.config_file.empty()) {
        return "configuration: a Druid quickstart on localhost. To use your own file, give "
               "--config.file";
    }
    return fmt::format(
        "configuration: {}{}", options.config_file,
        options.config_file_is_default ? ", because --config.file is not given" : "");
}

void report_default_config(const Options& options) {
    if (options.given.is_empty() &&
        (options.config_file.empty() || options.config_file_is_default)) {
        print_message(describe_config(options));
    }
}

std::string lack_of_quickstart(const Options& options, const watch::Snapshot& seen) {
    if (!options.config_file.empty() || !options.address.empty()) return {};
    bool has_any_answered = false;
    cluster::for_each_history(seen.clusters.front().view, [&](const auto&, const auto& history) {
        has_any_answered |= history.last_answer() != nullptr;
    });
    return has_any_answered ? ""
                            : "no Druid quickstart answers on localhost. Give the URL of a Router, "
                              "such as http://router:8888, or --config.file";
}

}  // namespace druidwatch::cli
