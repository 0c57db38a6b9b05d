#pragma once

#include "cluster/check.hpp"
#include "cluster/named_queries/query_round.hpp"

namespace druidwatch::cluster {

/// That Druid has answered a named query. The agent keeps this for its next start, because an error
/// is a fault only after an answer.
struct AnsweredQuery {
    std::string name;
    std::string sql;
    std::map<std::string, std::string> context{};
    std::vector<std::string> right_in{};  ///< the groups of Brokers that have answered right

    bool operator==(const AnsweredQuery&) const = default;
};
BOOST_DESCRIBE_STRUCT(AnsweredQuery, (), (name, sql, context, right_in))

struct AnsweredQueries {
    std::vector<AnsweredQuery> all{};

    bool operator==(const AnsweredQueries&) const = default;
};
BOOST_DESCRIBE_STRUCT(AnsweredQueries, (), (all))

/// What is known of one query of `druid.queries`. For recordings, it is a node with one check.
struct NamedQuery {
    static constexpr milliseconds after_failure = 20s;  ///< the least time until the next round
    /// Druid logs each query that it refuses, so such a query is repeated rarely.
    static constexpr milliseconds after_mistake = 4min;

    explicit NamedQuery(const config::NamedQuery& its_settings);

    /// What is known stays if the query is the same for Druid.
    void configure(const config::NamedQuery& its_settings);
    void record(const Observation<QueryRound>& seen);
    /// Ignores what is about another text of the query.
    void restore(const AnsweredQuery& remembered);

    /// Brokers of another service or of other tiers may lack the data on purpose. So a failure
    /// counts only in a group that has been right, unless no group has.
    bool counts(const std::string& group) const;

    std::string node;  ///< its name
    CopyOnWrite<config::NamedQuery> settings;
    ObservationHistory<QueryRound> rounds{};
    CopyOnWrite<AnsweredQuery> answered{};  ///< empty if Druid has never answered it
};

AnsweredQueries answered_among(const std::vector<NamedQuery>& queries);

namespace checks {

/// `NamedQueryProbe` takes the interval from the query's own settings.
inline constexpr Check<NamedQuery, QueryRound> named_query{
    {.tier = Tier::broker,
     .id = "named_query",
     .title = "named query",
     .interval = &config::Poll::data_sources,
     .failure = judged_by_rules,
     .request = {.max_body = named_query_limit, .cost = Cost::named_query},
     .schedule = Schedule::by_probe,
     .is_listed = false},
    stored_in<&NamedQuery::rounds>};

}  // namespace checks

template <>
inline constexpr auto checks_of<NamedQuery> = std::tie(checks::named_query);

}  // namespace druidwatch::cluster
