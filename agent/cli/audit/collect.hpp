#pragma once

#include "cli/audit/answers.hpp"
#include "probes/gate/gates.hpp"
#include "watch/reload/settings.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::cli::auditing {

/// Asks what the agent does not ask in its rounds. It asks every process of
/// each cluster for its version and properties. It asks each balancer again and again until every
/// Broker has answered through it. Returns one entry for each cluster of
/// the snapshot.
net::Task<std::vector<AuditAnswers>> collect(probes::Gates& gates, const watch::Settings& settings,
                                             const watch::Snapshot& snapshot);

}  // namespace druidwatch::cli::auditing
