#pragma once

// What the data servers were like when a query failed, by the agent's direct requests to them.

#include "analysis/facts.hpp"
#include "analysis/paths/blame.hpp"
#include "cluster/queries/failed_tries.hpp"

namespace druidwatch::analysis {

/// A server that these tries may have needed.
Target as_target(const Facts& facts, const std::string& server, const cluster::FailedTries& failed);

/// For a try that does not tell its servers: the Historicals that Brokers use, and whose trouble
/// can explain it.
std::vector<Target> historicals_in_trouble(const Facts& facts, const cluster::Try& failure);

/// Since a suspect has last left the cluster or come back. An older query says nothing about new
/// queries, unless it goes on hanging although the suspect is back.
cluster::Epoch since_suspects_changed(const Facts& facts, const cluster::FailedTries& failed);

/// The Historical's last direct query, if that has failed and the Historical is ready; else
/// nullptr.
const cluster::SampleQuery* failed_direct_query(const cluster::Historical& node, Monotonic now);

/// nullptr for a task, and for a Historical that the agent does not know.
const cluster::Historical* historical_called(const cluster::DruidView& druid,
                                             const std::string& server);

/// False if the Coordinator has not listed the Historicals.
bool is_task(const cluster::DruidView& druid, const std::string& server);

/// The agent's label for a data server, such as the name of its pod.
std::string label_of_server(const cluster::DruidView& druid, const std::string& server);

/// The Historical's answer to its last direct query.
cluster::EvidenceList evidence_of_direct_query(const cluster::Historical& node);

/// Whether a process has answered this liveness check late or not at all since then.
bool has_paused_since(Monotonic time, const cluster::ObservationHistory<bool>& liveness);

}  // namespace druidwatch::analysis
