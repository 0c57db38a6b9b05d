#include "cluster/ingestion/task_report.hpp"

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/json_fields.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;
using Phase = TaskReport::Phase;

namespace {

TaskReport read_counters(const json::value& payload, Phase phase, std::string_view key) {
    boost::system::error_code missing;
    const auto* totals = payload.find_pointer("/rowStats/totals", missing);
    const auto* counters = totals ? object_at(*totals, key) : nullptr;
    if (!counters || !number_at(*counters, "processed")) return {};
    const auto count = [&](std::string_view name) {
        constexpr std::int64_t largest = 1LL << 50;  // sums and times of these do not overflow
        const auto* number = number_at(*counters, name);
        return number ? std::clamp<std::int64_t>(*number, 0, largest) : 0;
    };
    return {.phase = phase,
            .rows_kept = count("processed") + count("processedWithError"),
            .rows_dropped = count("unparseable") + count("thrownAway"),
            .bytes = count("processedBytes")};
}

}  // namespace

bool has_counters(std::string_view type) {
    return type == "index" || type == "index_parallel" || type == "single_phase_sub_task" ||
           type == "index_sub";
}

Result<TaskReport> parse_task_report(int status, std::string_view body) {
    if (status == 404) return TaskReport{};
    // The list has only tasks whose reports the user may read. So no further right can be missing.
    if (status != 200) return std::unexpected(failure_of_answer(status, body, Permission::user));
    // Druid 33 passes the error page of a task on with the status 200 (HttpRemoteTaskRunner.java).
    const auto document = parse_json(body);
    boost::system::error_code missing;
    const auto* payload = document.find_pointer("/ingestionStatsAndErrors/payload", missing);
    if (!payload) return TaskReport{};
    const auto state = string_at(*payload, "ingestionState");
    if (state == "DETERMINE_PARTITIONS")
        return read_counters(*payload, Phase::determines_partitions, "determinePartitions");
    if (state == "BUILD_SEGMENTS")
        return read_counters(*payload, Phase::builds_segments, "buildSegments");
    const bool has_read_all = state == "SEGMENT_AVAILABILITY_WAIT" || state == "COMPLETED";
    return TaskReport{.phase = has_read_all ? Phase::has_read_all : Phase::unknown};
}

std::string describe(const TaskReport& report) {
    if (report.phase == Phase::unknown) return report.id + " offers no counters";
    if (report.phase == Phase::has_read_all) return report.id + " has read all its rows";
    return fmt::format("{} has read {} rows", report.id, report.rows_kept + report.rows_dropped);
}

}  // namespace druidwatch::cluster
