#pragma once

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

/// Whether a Broker is ready and answers queries; nullopt if that is not known.
std::optional<bool> serves(const Facts& facts, const cluster::Broker& broker);

/// Whether the Broker fails the query although it can be reached: it answers with an error or not
/// at all.
bool fails_query(const cluster::Broker& broker, Monotonic now);

/// Whether the Broker has come up a moment ago, and has answered no query since. It says that it is
/// ready as soon as it knows the segments, but its first query loads the SQL planner. On a busy
/// host, that has taken 45 s.
bool is_starting(const cluster::Broker& broker, Monotonic now);

bool is_sql_off(const cluster::Broker& broker);

/// Its readiness, and its answer to SELECT 1.
cluster::EvidenceList evidence_of(const cluster::Broker& broker);

/// Whether Druid reported that it has Historicals but no Broker, and the agent knows none either.
/// This is so if all Brokers died before the agent started, and the configuration does not name
/// them.
bool are_brokers_missing(const cluster::ClusterView& view);

/// Evidence that Druid has more Brokers than the agent watches; nullopt if it has no more. Then the
/// configuration names only some of them, or one address that leads to several, such as a Service
/// of Kubernetes.
std::optional<cluster::Evidence> unwatched_brokers(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::analysis
