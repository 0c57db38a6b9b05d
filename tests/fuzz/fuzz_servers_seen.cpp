#include <algorithm>

#include "cluster/data/data_answers.hpp"
#include "cluster/druid/master_answers.hpp"
#include "cluster/druid/router.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    using namespace cluster;
    const auto read_by = [&](auto parse) {
        const auto answer = parsed([&] { return parse(200, bytes); }, http_failures);
        if (answer) require_one_line(describe(*answer));
    };
    read_by(parse_loaded_shares);
    read_by(parse_unavailable_segments);
    read_by(parse_missing_replicas);
    read_by(parse_rules);
    read_by(parse_dynamic_config);

    for (const auto parse : {parse_sys_servers, parse_coordinator_servers}) {
        for (const int status : http_statuses) {
            const auto seen = parsed([&] { return parse(status, bytes); }, http_failures);
            if (!seen) continue;
            // In ascending order, each once.
            require(std::ranges::adjacent_find(seen->historicals, std::greater_equal{}) ==
                    seen->historicals.end());
            for (const auto& server : seen->historicals) require_one_line(server);
        }
    }
    for (const int status : http_statuses) {
        const auto listed =
            parsed([&] { return parse_sys_processes(status, bytes); }, http_failures);
        if (listed) {
            for (const auto& process : listed->processes) require_one_line(process.host);
        }
        const auto known =
            parsed([&] { return parse_router_brokers(status, bytes); }, http_failures);
        if (known) {
            for (const auto& service : known->services) require_one_line(service.name);
        }
    }
}

}  // namespace druidwatch::fuzz
