#pragma once

// The paths from the Brokers to Historicals and tasks, by the sample queries.

#include "analysis/facts.hpp"
#include "analysis/paths/blame.hpp"

namespace druidwatch::analysis {

/// Sample queries that fail again and again through one Broker, and whose fault that is.
struct DataFault {
    const cluster::Broker* broker;
    const cluster::FailedPath* path;
    Blame blamed;
    Instant since;  ///< without the time in which a data server may only have been busy

    bool is_overload() const { return blamed.culprit == Culprit::busy_target; }
};

/// Empty for a Broker that takes no sample queries now.
std::vector<DataFault> data_faults(const Facts& facts, const cluster::Broker& broker);

/// The faults of all Brokers.
std::vector<DataFault> data_faults(const Facts& facts);

/// The Historical's last direct query, if that has failed and the Historical is ready; else
/// nullptr.
const cluster::SampleQuery* failed_direct_query(const cluster::Historical& node, Monotonic now);

/// The data servers that fail queries, that a Broker can't reach, or that are not announced, as
/// Druid names them.
std::set<std::string> unusable_servers(const Facts& facts);

/// The Brokers that are not announced, or that don't reach a data server that works.
std::set<std::string> unusable_brokers(const Facts& facts);

/// nullptr for a task, and for a Historical that the agent does not know.
const cluster::Historical* historical_called(const cluster::DruidView& druid,
                                             const std::string& server);

/// False if the Coordinator has not listed the Historicals.
bool is_task(const cluster::DruidView& druid, const std::string& server);

/// The agent's label for a data server, such as the name of its pod.
std::string label_of_server(const cluster::DruidView& druid, const std::string& server);

/// The Historical's answer to its last direct query.
cluster::EvidenceList evidence_of_direct_query(const cluster::Historical& node);

}  // namespace druidwatch::analysis
