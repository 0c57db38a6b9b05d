#include <cstdio>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "cli/cluster_access.hpp"
#include "cli/commands/commands.hpp"
#include "cli/discover/search.hpp"
#include "cli/discover/yaml.hpp"
#include "cli/terminal.hpp"
#include "config/load.hpp"

namespace druidwatch::cli {

int discover(const Options& options) {
    const auto address = discovering::parse_address(options.address);
    if (!address) {
        print_message(fmt::format("{}: {}", address.error().message, address.error().remedy));
        return 2;
    }
    const auto login = read_http_config_file(options.http_config_file);
    if (!login) {
        print_message(login.error());
        return 2;
    }
    ClusterAccess access(options);
    const auto found = discovering::search(access.gates(), *address, options.address, *login);
    for (const auto& gap : found.gaps) print_message(fmt::format("{}; {}", gap.what, gap.remedy));
    if (found.is_empty()) return 1;
    const auto text = as_utf8(discovering::yaml_of(found, options.cluster_name.value_or("druid")));
    fmt::print("{}", text);
    // This fails if a name from the network is not valid, for example.
    const auto loaded = config::parse_config(text, "the configuration");
    if (loaded) return 0;
    for (const auto& error : loaded.error())
        fmt::print(stderr, "{}\n", without_control_characters(to_string(error)));
    return 1;
}

}  // namespace druidwatch::cli
