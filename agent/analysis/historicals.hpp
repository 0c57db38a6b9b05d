#pragma once

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

/// Whether the file names a Historical, or one has ever answered. Many networks let the agent reach
/// only masters and Brokers. That must raise no alert: the Coordinator reports lost data anyway.
bool watches_historicals(const cluster::DruidView& druid);

/// Whether it has left the cluster by itself before it stopped answering.
bool has_ended_normally(const cluster::ClusterView& view, const cluster::Historical& node);

/// The servers with segments that have been down for `at_least`, and that the Coordinator still
/// lists. Its counts include their replicas, but queries for these fail.
std::set<std::string> failing_servers(const Facts& facts, milliseconds at_least = {});

/// The listed servers of which nothing proves that they serve: they fail, or are silent, not ready,
/// not announced, without an address, or not yet asked after the agent's restart.
std::set<std::string> unproved_servers(const Facts& facts);

/// Whether the Historical is ready and announced, and has not started again since then. If the
/// Coordinator lacks its segments, Brokers still have them: a Coordinator that has just started
/// needs time to read them all.
bool has_served_since(const cluster::ClusterView& view, const cluster::Historical& node,
                      Monotonic since, Monotonic now);

/// Leaves out the Historicals that go on serving, although the Coordinator does not list them.
std::set<std::string> really_gone(std::set<std::string> servers, const cluster::ClusterView& view,
                                  Monotonic now);

}  // namespace druidwatch::analysis
