#include "cluster/ingestion/stream.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    for (const auto& id : cluster::supervisors_of_tasks(bytes)) require_one_line(id);
    require(!cluster::was_terminated(404, bytes));
    const auto report =
        parsed([&] { return cluster::parse_supervisor_report(200, bytes); }, http_failures);
    if (!report) return;
    require_one_line(report->error);
    require(report->offsets_age.value_or(0ms) >= 0ms);
    for (const auto& partition : report->partitions) require_one_line(partition.name);
    cluster::Stream().take(*report, Instant{} + 24h);
}

}  // namespace druidwatch::fuzz
