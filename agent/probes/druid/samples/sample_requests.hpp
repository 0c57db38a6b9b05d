#pragma once

// The requests that find and query samples, and their parsers.

#include <span>

#include <boost/json/object.hpp>

#include "cluster/samples/sample_answers.hpp"

namespace druidwatch::probes::druid {

struct Interval {
    WallTime begin;
    WallTime end;
    bool operator==(const Interval&) const = default;
};

/// Its length must fit into the nanoseconds of `WallTime`.
inline constexpr Interval all_time{std::chrono::sys_days{std::chrono::year{1900} / 1 / 1},
                                   std::chrono::sys_days{std::chrono::year{2190} / 1 / 1}};

/// One segment, and a short interval in it.
struct Sample {
    std::string data_source;
    Interval interval;
    std::string version;
    std::int64_t partition = 0;
    std::vector<std::string> servers{};  ///< that have a replica, in ascending order
    /// All segments at this time, and their servers. A plain query reaches these.
    std::int64_t partitions = 1;
    SharedList<std::string> servers_of_partitions{};
    bool was_missed = false;  ///< a query has not found it, or another sample of that query

    /// Call it only for samples of one data source.
    bool is_same_segment(const Sample& other) const {
        return version == other.version && partition == other.partition &&
               interval.begin < other.interval.end && other.interval.begin < interval.end;
    }
    /// Whether the server had this segment at the search, and has it no longer in `present`.
    bool has_left(const std::string& server, std::span<const Sample> present) const;
    /// "events at 2024-01-01T00:59:59.999Z (version v1, partition 0)". Druid's id is not known,
    /// because a Broker tells only the part of the segment's interval that was asked for.
    std::string name() const;
    bool operator==(const Sample&) const = default;
};

/// The length of a sample's interval. A query needs one millisecond for each try.
inline constexpr milliseconds sample_length{32};

std::string path_of_intervals(std::string_view data_source, Interval within);

/// Reads in which intervals a Broker has segments. It joins time chunks with the same columns
/// (ClientInfoResource.java):
///
///     {"2024-01-01T00:00:00.000Z/2024-01-01T12:00:00.000Z":{"dimensions":["id"],"metrics":[]}}
Result<std::vector<Interval>> parse_intervals(int status, std::string_view body);

std::string path_of_candidates(std::string_view data_source, std::span<const Interval> intervals);

/// Reads which servers have the segments in some intervals. Leaves out tombstones, which no query
/// reaches. The caller adds the data source.
///
///     [{"interval":"2024-01-01T00:59:59.968Z/2024-01-01T01:00:00.000Z","version":"v1",
///       "partitionNumber":0,"size":1839,"locations":[{"name":"h1:8083","type":"historical"}]}]
Result<std::vector<Sample>> parse_candidates(int status, std::string_view body);

/// A query that reads the column `__time` in some samples of one data source.
///
/// It names its segments, so it touches no other partition of their time chunks. No query can
/// choose a replica. But the Broker chooses again for each interval of a segment
/// (CachingClusteredClient.java). With two replicas and eight intervals of 1 ms, it misses one of
/// the servers in 1 of 256 queries.
struct SampleRequest {
    enum class Purpose {
        reach_servers,  ///< its answer shows whether each sample was found
        /// Each server sends 4 kB, which is more than one packet on most networks.
        large_answer,
        read_segments,
    };

    std::vector<Sample> samples{};
    int tries_per_replica = 1;
    /// A Broker with three cores or more merges in parallel. It then fails `bySegment` for several
    /// intervals of one segment (TimeseriesBinaryFn.java), unless the query has the context key
    /// `enableParallelMerge`. If the agent's user may not set that key, the query leaves out
    /// `bySegment`. It reaches the same servers, but does not show that a sample is gone.
    bool may_set_parallel_merge = true;
    Purpose purpose = Purpose::reach_servers;

    /// For `CheckRequest::native_query`.
    std::string body() const;

    /// The same query as a user would write it: for intervals, and without `bySegment`. With
    /// `names_segments`, it still touches only the samples.
    ///
    /// A query without a context uses Druid's caches, so each needs another `number`.
    std::string plain_body(bool names_segments, int number) const;

    /// The result if no answer comes.
    cluster::SampleQuery with_outcome(cluster::DataQuery outcome) const;

    /// Reads the answer, which has an entry for each interval whose segment was found, or an error:
    ///
    ///     [{"timestamp":"2024-01-01T00:00:00.000Z","result":{"results":[],"segment":"events_..."}}]
    ///     {"errorMessage":"Faulty channel in resource pool","host":"h1:8083"}
    cluster::SampleQuery parse(int status, std::string_view answer) const;
    /// The result of the plain query. `answer` is empty if none came.
    cluster::SampleQuery plain_result(cluster::DataQuery outcome, std::string_view answer) const;

  private:
    std::int64_t tries_of(const Sample& sample) const;
    std::int64_t all_tries() const;
    boost::json::object named_segments() const;
    boost::json::array plain_intervals() const;
    bool is_by_segment() const {
        return purpose == Purpose::reach_servers && (may_set_parallel_merge || all_tries() == 1);
    }
};

}  // namespace druidwatch::probes::druid
