#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <boost/describe.hpp>

#include "base/result.hpp"

namespace druidwatch::cluster {

/// The counters of a batch task that runs. The report may quote users' rows, so only its numbers
/// are kept.
struct TaskReport {
    enum class Phase {
        unknown,  ///< the task offers no counters now
        determines_partitions,
        builds_segments,  ///< it reads rows, and also merges and pushes them (IndexTask.java)
        has_read_all,
    };

    std::string id{};  ///< the probe adds it
    Phase phase = Phase::unknown;
    std::int64_t rows_kept = 0;
    std::int64_t rows_dropped = 0;  ///< unparseable or thrown away
    std::int64_t bytes = 0;         ///< Druid 25 does not count them

    bool operator==(const TaskReport&) const = default;
};
BOOST_DESCRIBE_ENUM(TaskReport::Phase, unknown, determines_partitions, builds_segments,
                    has_read_all)
BOOST_DESCRIBE_STRUCT(TaskReport, (), (id, phase, rows_kept, rows_dropped, bytes))
std::string describe(const TaskReport& report);

/// Whether tasks of this type tell their counters while they run.
bool has_counters(std::string_view type);

/// Reads `task/ID/reports`:
///
///     {"ingestionStatsAndErrors":{"payload":{"ingestionState":"BUILD_SEGMENTS","rowStats":{"totals":
///       {"buildSegments":{"processed":1000,"processedBytes":27890,"processedWithError":0,
///                         "thrownAway":0,"unparseable":0}}}}}}
Result<TaskReport> parse_task_report(int status, std::string_view body);

}  // namespace druidwatch::cluster
