#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "base/result.hpp"

namespace druidwatch::cluster {

/// What tasks have done with the rows that they have read. Rollup does not change these numbers.
struct RowCounts {
    std::int64_t kept = 0;
    std::int64_t unparseable = 0;
    std::int64_t thrown_away = 0;  ///< by a filter, or because of their timestamp

    std::int64_t read() const { return kept + unparseable + thrown_away; }
    RowCounts& operator+=(const RowCounts& other);
    /// Raises each count to that of `other`, and returns by how much.
    RowCounts raise_to(const RowCounts& other);

    bool operator==(const RowCounts&) const = default;
};
BOOST_DESCRIBE_STRUCT(RowCounts, (), (kept, unparseable, thrown_away))

/// The counters of the tasks of one supervisor.
struct RowStats {
    /// Tasks that have started at the same offsets read the same rows, so they count once.
    struct Group {
        std::string name;  ///< see `group_of_task`
        RowCounts rows{};  ///< the highest counts of its tasks

        bool operator==(const Group&) const = default;
    };

    std::string id;
    std::vector<Group> groups{};

    bool operator==(const RowStats&) const = default;
};
BOOST_DESCRIBE_STRUCT(RowStats::Group, (), (name, rows))
BOOST_DESCRIBE_STRUCT(RowStats, (), (id, groups))
std::string describe(const RowStats& stats);

/// Each answer is about another supervisor. `KeptRows` finds out what is new.
inline bool same_meaning(const RowStats&, const RowStats&) { return true; }

/// Reads `supervisor/ID/stats`. The caller sets `id`. A task that does not answer is missing, or
/// has no fields:
///
///     {"0":{"index_kafka_clicks_349d07cf2de2945_kppecaio":{"totals":{"buildSegments":
///      {"processed":220,"processedWithError":0,"thrownAway":0,"unparseable":118}}}}}
Result<RowStats> parse_row_stats(int status, std::string_view body);

}  // namespace druidwatch::cluster
