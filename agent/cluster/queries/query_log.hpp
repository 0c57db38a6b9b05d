#pragma once

#include <map>
#include <span>

#include "cluster/druid/druid_view.hpp"

namespace druidwatch::cluster {

/// One query that the agent has sent to one node, and what became of it.
struct Try {
    enum class Outcome {
        answered,
        wrong,  ///< Druid has answered, but without a segment, or not as the file expects
        fails,
        times_out,
        refused,             ///< Druid calls the query invalid
        unusable,            ///< only the agent's user or the file can be the cause
        fails_without_data,  ///< SELECT 1 has failed, which needs no data server
    };

    Outcome outcome = Outcome::answered;
    std::string node{};
    std::string subject{};  ///< the data source, or the name of a named query
    /// The queries of one round have the same times.
    Instant asked{};
    Instant answered{};
    std::string error{};
    std::string host{};  ///< the data server that Druid's error names
    /// That have its segments, in ascending order. Only a query of samples tells them.
    std::vector<std::string> servers{};
    std::string segment{};  ///< if it has only one
    /// When the first failure of its `FailedTries` was sent. That try may have left the log.
    std::optional<Instant> failing_since{};

    bool has_failed() const { return outcome != Outcome::answered; }
    bool has_timed_out() const { return outcome == Outcome::times_out; }
};

/// The tries that belong together, such as the sample queries through one Broker.
struct TriesOf {
    enum class Kind {
        samples,        ///< through one Broker
        large_samples,  ///< the same, with an answer that is larger than a packet
        historical,     ///< sample queries that go directly to one Historical
        segment,        ///< the queries of one segment that has failed, through any Broker
        data_sources,   ///< the failed queries of `druid.data_sources` through one node
        named_query,    ///< one query of `druid.queries`, through any Broker
    };

    Kind kind;
    std::string name;  ///< of that node, segment or query

    auto operator<=>(const TriesOf&) const = default;
};

/// Has the last tries of all queries of data, from a first failure on. So a healthy cluster has no
/// log. It concludes nothing: analysis/queries/query_faults.hpp does that at each evaluation.
///
/// Most sources know only its name, so a change here compiles fast.
class QueryLog {
  public:
    static constexpr std::size_t most_tries = 64;  ///< of one list
    /// For lists that get no more tries, because their node has left.
    static constexpr milliseconds longest_pause = 2h;

    /// The tries of one answer.
    struct Round {
        TriesOf of;
        std::vector<Try> tries;
        Monotonic at;
        milliseconds calm_after;  ///< the list ends if no try has failed for this time
        bool is_first = false;    ///< earlier tries were of another node or query with this name
    };

    /// The only function that writes the log. Returns whether the round's list had or has tries.
    static bool add(DruidView& druid, Round round);

    /// Oldest first; empty if none has failed lately.
    static std::span<const Try> tries(const DruidView& druid, const TriesOf& of);
    /// The names of all lists of this kind.
    static std::vector<std::string> names(const DruidView& druid, TriesOf::Kind kind);

  private:
    std::map<TriesOf, CopyOnWrite<std::vector<Try>>> lists_;
};

}  // namespace druidwatch::cluster
