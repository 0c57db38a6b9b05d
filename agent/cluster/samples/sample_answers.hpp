#pragma once

// A *sample* is a segment that the agent queries to reach the data servers that have it. A *data
// server* is a Historical, or a task that serves the newest rows of a stream.

#include "cluster/druid/answers.hpp"
#include "cluster/druid/data_queries.hpp"

namespace druidwatch::cluster {

/// With virtual storage, a Historical downloads a segment when a query needs it. See
/// virtual_storage.hpp. The order matters: the last value that a Historical of a tier tells counts
/// for the tier.
enum class SegmentStorage { unknown, on_disk, on_demand };
BOOST_DESCRIBE_ENUM(SegmentStorage, unknown, on_disk, on_demand)
std::string describe(SegmentStorage storage);

/// Reads the properties of a Historical. Missing rights give `unknown`.
///
///     {"druid.segmentCache.virtualStorage":"true"}
Result<SegmentStorage> parse_storage_of_properties(int status, std::string_view body);

/// Reads `/status`. Before version 35, Druid has no virtual storage.
///
///     {"version":"33.0.0","modules":[]}
Result<SegmentStorage> parse_storage_of_version(int status, std::string_view body);

/// The check of each kind of node that takes queries.
constexpr CheckInfo version_in(Tier tier) {
    return {.tier = tier,
            .id = "version",
            .title = "version",
            .interval = &config::Poll::properties,
            .failure = hides_no_page,
            .request = version_request,
            .schedule = Schedule::by_probe,
            .is_optional = true};
}

/// What a search for samples has found. The samples stay with the probes, because no rule needs
/// them. Names are in ascending order.
struct SampleCoverage {
    SharedList<std::string> servers{};   ///< that have a sample
    SharedList<std::string> left_out{};  ///< Historicals with segments, but without a sample
    std::string error{};                 ///< of the first request that failed
    bool operator==(const SampleCoverage&) const = default;
};
BOOST_DESCRIBE_STRUCT(SampleCoverage, (), (servers, left_out, error))
std::string describe(const SampleCoverage& coverage);

/// What became of one query of samples.
struct SampleQuery {
    using Outcome = DataQuery::Outcome;

    Outcome outcome = Outcome::answered;
    std::string error{};
    std::string data_source{};
    std::vector<std::string> servers{};  ///< that have these samples, in ascending order
    std::string host{};                  ///< the data server that Druid's error names
    DataQuery::Obstacle obstacle = DataQuery::Obstacle::rights;
    std::string segment{};  ///< see `Sample::name`; empty if the query has several

    bool is_refused() const { return DataQuery{outcome}.is_refused(); }
    bool has_failed() const { return outcome == Outcome::fails || outcome == Outcome::times_out; }
    bool operator==(const SampleQuery&) const = default;
};
BOOST_DESCRIBE_STRUCT(SampleQuery, (),
                      (outcome, error, data_source, servers, host, obstacle, segment))
std::string describe(const SampleQuery& query);

/// The queries that one node got in a row. A failure ends a round. A round begins with the last
/// refusal of each data source whose queries pause.
struct SampleRound {
    std::vector<SampleQuery> queries{};

    /// nullptr if no query has failed.
    const SampleQuery* failed() const {
        return !queries.empty() && queries.back().has_failed() ? &queries.back() : nullptr;
    }
    bool operator==(const SampleRound&) const = default;
};
BOOST_DESCRIBE_STRUCT(SampleRound, (), (queries))
std::string describe(const SampleRound& round);

/// Each round has other samples, so only a failure is news.
inline bool same_meaning(const SampleRound& a, const SampleRound& b) {
    return !a.failed() && !b.failed();
}

/// The check of a Broker, and of a Historical.
constexpr CheckInfo sample_queries_in(Tier tier) {
    return {
        .tier = tier,
        .id = "sample_queries",
        .title = "sample queries",
        .interval = &config::Poll::sample_queries,
        .failure = judged_by_rules,
        .request = {.path = native_query_path, .max_body = 1 << 20, .cost = Cost::query_of_samples},
        .kind = RequestKind::special,
        .schedule = Schedule::by_probe};
}

/// For a further query of samples, whose failure pages nobody.
constexpr CheckInfo further_queries_in(Tier tier, std::string_view id, std::string_view title,
                                       config::PollInterval config::Poll::* interval) {
    return {
        .tier = tier,
        .id = id,
        .title = title,
        .interval = interval,
        .failure = hides_no_page,
        .request = {.path = native_query_path, .max_body = 1 << 20, .cost = Cost::further_query},
        .kind = RequestKind::special,
        .schedule = Schedule::by_probe};
}

}  // namespace druidwatch::cluster
