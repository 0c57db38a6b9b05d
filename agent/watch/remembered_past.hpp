#pragma once

#include "cluster/data/size_history.hpp"
#include "cluster/named_queries/named_query.hpp"
#include "watch/discovery/known_nodes.hpp"

namespace druidwatch::watch {

/// What the agent knows of one cluster's past, and compares with after its next start.
struct RememberedPast {
    std::string past_of;                    ///< the name of the cluster
    std::vector<std::string> coordinators;  ///< as its configuration names them
    cluster::SizeHistory sizes;
    cluster::AnsweredQueries queries;
    ClusterMemory memory{};
    cluster::Arrivals arrivals{};
};
BOOST_DESCRIBE_STRUCT(RememberedPast, (), (past_of, coordinators, sizes, queries, memory, arrivals))

}  // namespace druidwatch::watch
