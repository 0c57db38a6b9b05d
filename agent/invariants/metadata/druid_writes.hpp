#pragma once

#include "analysis/gap.hpp"
#include "invariants/verdict.hpp"

// The rows about whether Druid can write to a primary that accepts writes. Each has no verdict if
// the servers don't show what it needs.
namespace druidwatch::invariants::metadata {

/// A shorter wait is normal. The hold of WritesBlocked comes after this time.
inline constexpr milliseconds long_wait = 10s;

Verdicts writes_blocked(const cluster::MetadataView& view, Monotonic now);
Verdicts rights_missing(const cluster::MetadataView& view, Monotonic now);
Verdicts connection_limit_reached(const cluster::MetadataView& view, Monotonic now);

/// Needs no section `metadata_store`.
Verdicts leader_without_database(const Facts& facts);
Verdicts standby_without_database(const Facts& facts);

/// For "Not watched: ...", if a setting or a right keeps the leaders from proving their access;
/// else nullopt.
std::optional<Gap> unwatched_access(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::metadata
