#include "base/iso_duration.hpp"
#include "cluster/druid/master.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    for (const int status : http_statuses) {
        const auto queues =
            parsed([&] { return cluster::parse_load_queues(status, bytes); }, http_failures);
        if (queues) {
            for (const auto& server : queues->servers) require_one_line(server);
        }
        const auto duties =
            parsed([&] { return cluster::parse_duties(status, bytes); }, http_failures);
        if (!duties) continue;
        for (const auto& group : duties->groups) {
            require(group.period > 0ms && group.period <= longest_duration);
            require_one_line(group.name);
            require_one_line(group.last_run_end);
        }
    }
    const auto duration = parse_iso_duration(bytes);
    require(!duration || (*duration >= 0ms && *duration <= longest_duration));
}

}  // namespace druidwatch::fuzz
