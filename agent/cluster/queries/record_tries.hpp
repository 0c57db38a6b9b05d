#pragma once

// Turns the answers to queries into tries, and adds them to the `QueryLog`. Call these functions
// before the node stores the answer, unless they store it themselves.

#include "cluster/druid/druid_view.hpp"

namespace druidwatch::cluster {

/// Returns whether a sample has failed through this Broker lately.
bool record_samples(DruidView& druid, const Broker& broker, const Observation<SampleRound>& seen);
void record_samples(DruidView& druid, const Historical& node, const Observation<SampleRound>& seen);
void record_large_samples(DruidView& druid, const Broker& broker,
                          const Observation<SampleRound>& seen);
void record_segments(DruidView& druid, const Broker& broker, const Observation<SampleRound>& seen);

/// Adds only one failure of the round, because the node's own answer has the rest.
void record_data_sources(DruidView& druid, const std::string& node,
                         const Observation<DataQueries>& seen);

/// The outcome of each query in a round that got no response; nullopt if the node was down.
std::optional<DataQuery> query_without_response(const Failure& failure);

/// Also lets the query store its answer.
void record_round(DruidView& druid, NamedQuery& query, const Observation<QueryRound>& seen);

/// An error that SELECT 1 gets, too, has nothing to do with the data servers.
void record_failure_of_select_one(DruidView& druid, const Broker& broker,
                                  const Observation<QueryResult>& seen);

}  // namespace druidwatch::cluster
