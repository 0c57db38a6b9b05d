#pragma once

#include <expected>

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

/// A planned switchover or restart takes less, with the health checks of a proxy.
inline constexpr milliseconds usual_switchover = 15s;

/// Why the failover manager would not promote this standby now, each with its remedy; empty if it
/// would, or if no manager is watched. The error says why that is not known. The node must answer.
std::expected<std::vector<std::string>, std::string> objections_of_manager(
    const Facts& facts, const cluster::DatabaseNode& node);

/// What the agent does not watch of the failover, for "Not watched: ..."; else empty.
std::string_view unwatched_failover(const cluster::MetadataView& view);

/// Whether the manager of this node confirms that it is the primary, by an answer of this epoch.
bool is_primary_for_manager(const cluster::DatabaseNode& node, cluster::Epoch epoch, Monotonic now);

/// The newest answer of the node's manager, if one is watched.
cluster::EvidenceList evidence_from_manager(const cluster::MetadataView& view,
                                            const cluster::DatabaseNode& node);

enum class StoreAccess { works, lost, unclear };

/// Patroni reads its store once in each loop. Only the agent's clock counts, so clocks may differ.
StoreAccess store_access(const cluster::NodeManager& manager, Monotonic now);

/// Whether the primary has stopped less than `usual_switchover` ago, and a running manager may
/// switch over or restart it.
bool is_switching_over(const cluster::MetadataView& view, Monotonic now);

}  // namespace druidwatch::analysis
