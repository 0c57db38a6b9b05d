#include "cluster/ingestion/kept_rows.hpp"
#include "cluster/ingestion/publishing.hpp"
#include "cluster/ingestion/stream_lag.hpp"
#include "cluster/ingestion/task_answers.hpp"
#include "cluster/ingestion/task_list.hpp"
#include "cluster/ingestion/task_report.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    for (const auto& id : cluster::running_groups(bytes)) require_one_line(id);
    require_one_line(cluster::error_of_task(bytes, "clicks"));
    if (const auto tasks =
            parsed([&] { return cluster::parse_pending_tasks(200, bytes); }, http_failures))
        require_one_line(describe(*tasks));
    if (const auto failed =
            parsed([&] { return cluster::parse_failed_workers(200, bytes); }, http_failures)) {
        for (const auto& worker : failed->workers) require_one_line(worker.name);
    }
    if (auto list = parsed([&] { return cluster::parse_task_list(200, bytes); }, http_failures)) {
        cluster::WorkerNames names;
        names.take_workers(bytes);
        names.put_into(*list);
        for (const auto& task : list->tasks) require_one_line(task.id + task.worker + task.error);
    }
    if (const auto stats =
            parsed([&] { return cluster::parse_row_stats(200, bytes); }, http_failures)) {
        for (const auto& group : stats->groups) require_one_line(group.name);
        require_one_line(describe(*stats));
        cluster::KeptRows rows;
        for (int i = 0; i < 2; ++i) rows.take(*stats, Instant{});
        require(rows.totals().value_or(cluster::RowCounts{}).read() == 0);
    }
    require(!cluster::has_bounds(bytes) || bytes.contains('{'));
    if (const auto counters =
            parsed([&] { return cluster::parse_task_report(200, bytes); }, http_failures))
        require(counters->id.empty() && counters->rows_kept >= 0 && counters->rows_dropped >= 0);
    require(!cluster::was_terminated(404, bytes));
    const auto report =
        parsed([&] { return cluster::parse_supervisor_report(200, bytes); }, http_failures);
    if (!report) return;
    require_one_line(report->error);
    require(report->offsets_age.value_or(0ms) >= 0ms);
    for (const auto& partition : report->partitions) require_one_line(partition.name);
    cluster::Stream stream;
    cluster::StreamLag lag;
    for (const auto now : {Instant{} + 24h, Instant{} + 25h}) {
        stream.take(*report, now);
        lag.take(*report, &stream, now);
        require(lag.time(now.mono).value_or(0ms) >= 0ms);
    }
    cluster::Publishing publishing;
    publishing.take(*report);
    require(!publishing.fails());
}

}  // namespace druidwatch::fuzz
