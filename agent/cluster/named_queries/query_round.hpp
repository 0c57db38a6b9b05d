#pragma once

#include <optional>
#include <vector>

#include <boost/describe.hpp>

#include "config/named_query.hpp"

namespace druidwatch::cluster {

/// The most bytes of the answer to a named query.
inline constexpr std::size_t named_query_limit = 256 << 10;

/// What one Broker has answered to a named query. It never has a row, apart from `value`.
struct QueryTry {
    enum class Outcome {
        right,
        wrong,  ///< Druid has answered, but not as the file expects
        fails,
        times_out,
        refused,  ///< Druid calls the query invalid
        /// Only the agent's user or the file can be the cause: a missing right, or an answer that
        /// is too large or of another type.
        unusable,
    };

    Outcome outcome = Outcome::right;
    std::string error{};
    std::string host{};             ///< the data server that Druid's error names
    std::optional<double> value{};  ///< of the first column; 1 for true
    std::string node{};             ///< the Broker; without Brokers, a Router or a load balancer
    std::string group{};            ///< see `Broker::group`
    milliseconds took{};

    bool is_answer() const { return outcome <= Outcome::wrong; }
    bool operator==(const QueryTry&) const = default;
};
BOOST_DESCRIBE_ENUM(QueryTry::Outcome, right, wrong, fails, times_out, refused, unusable)
BOOST_DESCRIBE_STRUCT(QueryTry, (), (outcome, error, host, value, node, group, took))
std::string describe(const QueryTry& one);

/// One Broker's answer; after a failure, also those of further Brokers.
struct QueryRound {
    std::vector<QueryTry> tries{};

    bool operator==(const QueryRound&) const = default;
};
BOOST_DESCRIBE_STRUCT(QueryRound, (), (tries))
std::string describe(const QueryRound& round);

/// The body for /druid/v2/sql. It switches the caches off, and lets Druid cancel the query.
std::string body_of_named_query(const config::NamedQuery& query, std::string_view query_id,
                                milliseconds timeout, bool names_native_engine);

/// Reads the answer, or Druid's error:
///
///     [[true]]
///     {"errorMessage":"Lookup [names] not found","host":"h1:8083"}
QueryTry parse_named_query(config::NamedQuery::Expect expect, int status, std::string_view body);

}  // namespace druidwatch::cluster
