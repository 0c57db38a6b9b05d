#pragma once

// Finds out whose fault it is that queries of data fail. All kinds of queries ask here, so that no
// two alerts blame different nodes. It has no memory: it reads the `QueryLog`, and asks `blame`.
//
// 1. A success clears only the servers that it has reached: see `cluster::failed_tries`.
// 2. A try counts against the state that both ends had at its time.
// 3. Only samples tell which servers they have reached. So their faults explain other failures.

#include "analysis/paths/to_data_servers.hpp"

namespace druidwatch::analysis {

/// Queries that fail through one node, and whose fault that is. It refers to the log.
struct QueryFault {
    cluster::FailedTries failed;
    Blame blamed;
    Instant since{};  ///< without the time in which a data server may only have been busy

    const std::string& source() const { return failed.last->node; }
    bool is_overload() const { return blamed.culprit == Culprit::busy_target; }
};

/// Sample queries that fail again and again. Empty for a Broker that takes none now.
std::vector<QueryFault> query_faults(const Facts& facts, const cluster::Broker& broker);
/// The same for all Brokers.
std::vector<QueryFault> query_faults(const Facts& facts);

/// The failed samples of a Broker, without those that end with a stop that `ok-to-stop` assumes.
std::vector<cluster::FailedTries> open_failures(const cluster::DruidView& druid,
                                                const cluster::Broker& broker);

/// Whether the node of this try has restarted since, or the data server that has failed it. Such a
/// failure proves nothing.
bool is_outdated(const Facts& facts, const cluster::Try& failure);

/// Where the same query fails.
enum class Spread { only_here, everywhere, uneven };

/// For a try of a named query or a data source. Such tries have failed since `since`.
QueryFault fault_behind(const Facts& facts, const cluster::Try& failure, Spread spread,
                        Monotonic since);

/// For the last failed query of `druid.data_sources` at a Broker, a Router or a load balancer;
/// nullopt if none has failed lately.
std::optional<QueryFault> fault_of_data_sources(const Facts& facts, const std::string& node);

/// The data servers that fail queries, that a Broker can't reach, or that are not announced, as
/// Druid names them.
std::set<std::string> unusable_servers(const Facts& facts);

/// The Brokers that are not announced, or that don't reach a data server that works.
std::set<std::string> unusable_brokers(const Facts& facts);

}  // namespace druidwatch::analysis
