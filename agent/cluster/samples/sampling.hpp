#pragma once

// What both the probes and the rules must know about sample queries.

#include "cluster/druid/druid_view.hpp"

namespace druidwatch::cluster {

/// Whether the Broker is ready and answers SELECT 1. If not, other alerts report it.
bool takes_sample_queries(const Broker& broker, Monotonic now);

/// The Brokers that try each suspected data server, and so decide whether most Brokers fail: up to
/// nine of each druid.service. If hundreds did, they would add much load to a sick server.
std::vector<std::vector<const Broker*>> deciding_brokers(const DruidView& druid, Monotonic now);

/// The result of the last search for samples; nullptr before the first one has ended.
const SampleCoverage* sample_coverage(const DruidView& druid);

}  // namespace druidwatch::cluster
