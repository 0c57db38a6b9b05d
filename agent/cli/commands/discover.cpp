#include <cstdio>

#include <fmt/format.h>

#include "cli/cluster_access.hpp"
#include "cli/commands/commands.hpp"
#include "cli/discover/search.hpp"
#include "cli/discover/trial.hpp"
#include "cli/gap_text.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {

int discover(const Options& options) {
    const auto address = discovering::parse_address(options.address);
    if (!address) {
        print_message(fmt::format("{}: {}", address.error().message, address.error().remedy));
        return 2;
    }
    auto login = read_http_config_file(options.http_config_file);
    auto secrets = read_given_secrets(options.given);
    if (!login || !secrets) {
        print_message(login ? secrets.error() : login.error());
        return 2;
    }
    login->secrets.merge(*secrets);
    ClusterAccess access(options);
    auto found = discovering::search(access.gates(), *address, options.address, *login);
    found.given = options.given;
    const auto tried = access.await(
        try_out(access.gates(), found, login->secrets, options.cluster_name.value_or("druid")));
    for (const auto& remark : tried.remarks) print_message(remark);
    fmt::print("{}", tried.text);
    // The file ends with the same list.
    const bool is_list_visible = !tried.text.empty() && output_is_terminal();
    if (!tried.gaps.empty() && !is_list_visible) fmt::print(stderr, "{}", gap_text(tried.gaps));
    return tried.text.empty() ? 1 : 0;
}

}  // namespace druidwatch::cli
