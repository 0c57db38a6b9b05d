#pragma once

#include "base/time.hpp"
#include "cluster/data/data_answers.hpp"

namespace druidwatch::cluster {

// What the leading Coordinator answers about the sizes of data sources, and about the changes of
// their rules. All paths are below /druid/coordinator/v1/.

/// The loaded segments of one data source, without their further replicas.
struct LoadedSize {
    std::int64_t bytes = 0;
    WallTime from{};  ///< the start of the oldest segment
    WallTime to{};    ///< the end of the newest segment

    bool operator==(const LoadedSize&) const = default;
};
BOOST_DESCRIBE_STRUCT(LoadedSize, (), (bytes, from, to))

/// Druid leaves out the data sources that the agent may not read.
struct LoadedSizes {
    ByDataSource<LoadedSize> sources;

    bool operator==(const LoadedSizes&) const = default;
};
BOOST_DESCRIBE_STRUCT(LoadedSizes, (), (sources))
std::string describe(const LoadedSizes& sizes);

/// Reads `datasources?simple`:
///
///     [{"name":"events","properties":{"segments":{"count":12,"size":17460,
///       "minTime":"2024-01-01T00:00:00.000Z","maxTime":"2024-01-01T12:00:00.000Z"}}}]
Result<LoadedSizes> parse_loaded_sizes(int status, std::string_view body);

/// For how much time one data source has loaded segments.
struct TimeChunks {
    std::string name{};  ///< of the data source
    seconds with_rows{};
    seconds with_tombstones{};  ///< these time chunks have no other segment

    bool operator==(const TimeChunks&) const = default;
};
BOOST_DESCRIBE_STRUCT(TimeChunks, (), (name, with_rows, with_tombstones))
std::string describe(const TimeChunks& chunks);

/// Reads `datasources/NAME/intervals?simple`, which lacks the name. A tombstone has one byte
/// (TombstoneHelper.java).
///
///     {"2024-01-02T00:00:00.000Z/2024-01-03T00:00:00.000Z":{"size":1,"count":1}}
Result<TimeChunks> parse_time_chunks(int status, std::string_view body);

/// The newest entry of Druid's audit log about one list of rules. For the log of a configuration,
/// only the time, the author and the comment are used.
struct RuleChange {
    std::string name{};  ///< of the data source, or of the default rules; empty: there is no entry
    WallTime at{};
    std::string author{};
    std::string comment{};
    std::string rules{};  ///< the new ones, as JSON

    bool operator==(const RuleChange&) const = default;
};
BOOST_DESCRIBE_STRUCT(RuleChange, (), (name, at, author, comment, rules))
/// "ann changed the rules of events at 2027-01-04 10:00:00 UTC ("save disk") to [...]"
std::string describe(const RuleChange& change);

/// Reads the last entry of `rules/NAME/history`, or of another audit log. The entry is only an
/// addition, so the agent needs no right for it, and 403 counts as "no entry".
///
///     [{"key":"events","auditInfo":{"author":"ann","comment":"save disk","ip":"10.0.0.7"},
///       "payload":"[{\"type\":\"dropForever\"}]","auditTime":"2027-01-04T10:00:00.000Z"}]
Result<RuleChange> parse_rule_change(int status, std::string_view body);

}  // namespace druidwatch::cluster
