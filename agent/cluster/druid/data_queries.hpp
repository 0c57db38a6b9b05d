#pragma once

#include <map>

#include <boost/json/value.hpp>

#include "base/result.hpp"
#include "base/shared_list.hpp"
#include "cluster/check.hpp"

// SELECT 1 needs no table and no Historical. These checks show whether queries of data work.

namespace druidwatch::cluster {

// The tables of a Broker

/// The data sources of which a Broker has segments, in ascending order. Druid leaves out those that
/// the agent may not read, so missing rights make no table look missing.
struct Tables {
    SharedList<std::string> known{};         ///< its SQL has a table of that name
    SharedList<std::string> missing{};       ///< its SQL has none
    SharedList<std::string> without_rows{};  ///< it has only tombstones, so it rightly has no table

    std::size_t size() const { return known.size() + missing.size() + without_rows.size(); }
    bool is_empty() const { return size() == 0; }
    bool has(const std::string& name) const {
        using std::ranges::binary_search;
        return binary_search(known, name) || binary_search(missing, name) ||
               binary_search(without_rows, name);
    }
    bool operator==(const Tables&) const = default;
};
BOOST_DESCRIBE_STRUCT(Tables, (), (known, missing, without_rows))
std::string describe(const Tables& tables);

/// A data source has about 50 bytes in either answer.
inline constexpr std::size_t names_limit = 4 << 20;

inline constexpr CheckRequest data_sources_request{
    .path = "/druid/v2/datasources", .max_body = names_limit, .cost = Cost::from_memory};
inline constexpr CheckRequest tables_request{
    .sql = "SELECT TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = 'druid'",
    .max_body = names_limit,
    .cost = Cost::query_of_data};

/// Reads the answer to either request, and sorts the names:
///
///     ["events","users"]
///     [{"TABLE_NAME":"events"},{"TABLE_NAME":"users"}]
Result<std::vector<std::string>> parse_names(int status, std::string_view body);

Tables compare_tables(const std::vector<std::string>& with_segments,
                      const std::vector<std::string>& tables);

/// For `CheckRequest::sql`: a query of a table that needs no segment.
std::string plain_query_of_table(std::string_view name);

/// Reads the answer to that query, and takes the table `name` as an example for all `sources`:
///
///     {"errorMessage":"Object 'events' not found (line [1], column [20])"}
Result<Tables> parse_plain_query_of_table(int status, std::string_view body,
                                          const std::string& name,
                                          const std::vector<std::string>& sources);

// A query of a data source

inline constexpr std::string_view native_query_path = "/druid/v2";
/// After this time, Druid ends the query on all its servers.
inline constexpr milliseconds data_query_timeout = 5s;

/// A timeBoundary query. The Broker sends it only to the servers with the oldest and the newest
/// segments (TimeBoundaryQueryQueryToolChest.java), and each of these reads one or two times. It
/// needs no SQL, whose planning would cost the Broker ten times as much.
std::string time_boundary_query(std::string_view data_source);

enum class Priority { low, of_users };

/// Adds to the context of a native query: its id, the timeout, the priority, and no cache.
std::string with_limits(std::string_view query, std::string_view query_id,
                        milliseconds timeout = data_query_timeout,
                        Priority priority = Priority::low);
/// Adds only the id.
std::string with_id(std::string_view query, std::string_view query_id);

/// These read the longest timeout that a process allows, from its properties or from an error:
///
///     {"druid.server.http.maxQueryTimeout":"4000"}
///     {"errorMessage":"Configured timeout = 5000 is more than enforced limit of 4000."}
std::optional<milliseconds> longest_timeout_in_properties(std::string_view body);
std::optional<milliseconds> longest_timeout_in_error(std::string_view body);

/// "HTTP 500: Connection refused (at h1:8083)"
std::string error_of_query(int status, std::string_view body);
/// The data server that an error names; else empty. In an error of its own, a process names its
/// host without a port. The URL in the text of such a timeout is that of the next server, which may
/// be healthy.
std::string data_server_in(const boost::json::value& error);

/// What became of the query of one data source.
struct DataQuery {
    enum class Outcome {
        answered,
        busy,         ///< the Broker runs as many queries as it may
        no_segments,  ///< the Broker has none of this data source
        fails,
        times_out,
        not_allowed,  ///< it concerns only the agent; `obstacle` says why
    };
    enum class Obstacle {
        rights,
        login,
        blocklist,        ///< of the Brokers, since Druid 37
        unknown,          ///< Druid calls the query a bad request
        virtual_storage,  ///< the agent has not sent the query
    };

    Outcome outcome = Outcome::answered;
    std::string error{};
    Obstacle obstacle = Obstacle::rights;
    std::string host{};  ///< the data server that Druid's error names

    bool is_refused() const { return outcome == Outcome::not_allowed || outcome == Outcome::busy; }
    bool operator==(const DataQuery&) const = default;
};
BOOST_DESCRIBE_ENUM(DataQuery::Outcome, answered, busy, no_segments, fails, times_out, not_allowed)
BOOST_DESCRIBE_ENUM(DataQuery::Obstacle, rights, login, blocklist, unknown, virtual_storage)
BOOST_DESCRIBE_STRUCT(DataQuery, (), (outcome, error, obstacle, host))
std::string describe(const DataQuery& query);

/// Reads the answer, or Druid's error:
///
///     [{"timestamp":"2024-01-01T00:00:00.000Z",
///       "result":{"minTime":"2024-01-01T00:00:00.000Z","maxTime":"2024-01-01T11:00:00.000Z"}}]
///     {"error":"Unknown exception","errorMessage":"Connection refused","host":"h1:8083"}
///     {"error":"Unknown exception","errorMessage":"Query[id] blocked by rule[old-data]"}
DataQuery parse_data_query(int status, std::string_view body);

/// One round over `druid.data_sources`.
struct DataQueries {
    std::map<std::string, DataQuery> by_data_source{};

    bool operator==(const DataQueries&) const = default;
};
BOOST_DESCRIBE_STRUCT(DataQueries, (), (by_data_source))
std::string describe(const DataQueries& queries);

/// The check of each kind of node that takes queries.
constexpr CheckInfo data_queries_in(Tier tier) {
    return {.tier = tier,
            .id = "data_sources",
            .title = "queries of the data sources",
            .interval = &config::Poll::data_sources,
            .failure = judged_by_rules,
            .request = {.path = native_query_path, .cost = Cost::query_of_data},
            .kind = RequestKind::special,
            .schedule = Schedule::by_probe};
}

}  // namespace druidwatch::cluster
