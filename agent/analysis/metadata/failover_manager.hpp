#pragma once

#include <expected>

#include "analysis/facts.hpp"
#include "analysis/gap.hpp"

namespace druidwatch::analysis {

/// A planned switchover or restart takes less, with the health checks of a proxy.
inline constexpr milliseconds usual_switchover = 15s;

/// Why the failover manager would not promote this standby now, each with its remedy; empty if it
/// would, or if no manager is watched. The error says why that is not known. The node must answer.
std::expected<std::vector<std::string>, std::string> objections_of_manager(
    const Facts& facts, const cluster::DatabaseNode& node);

/// The votes for the promotion of one standby, with its own vote. Only repmgr and Patroni's quorum
/// mode count votes.
struct Votes {
    int needed = 0;
    int sure = 0;      ///< of the voters that answer
    int possible = 0;  ///< also of silent voters, and of unwatched voters such as a witness
};

/// The votes if the primary failed now, before the manager has noticed which standbys are away.
/// nullopt if the manager counts no votes. `primary` is the last answer of the primary.
std::optional<Votes> votes_for(const Facts& facts, const cluster::DatabaseNode& standby,
                               const cluster::DatabaseState& primary);

/// How many more nodes may fail, in any order, until repmgr lacks the votes for a promotion;
/// nullopt with another manager. Patroni drops a lost standby from its voters, and repmgr does not.
std::optional<int> spare_voters(const Facts& facts);

/// The configuration of the primary's Patroni, if this Patroni chooses the synchronous standbys
/// now; else nullptr.
const cluster::PatroniConfig* chooser_of_synchronous(const Facts& facts);

/// Whether Patroni would make this asynchronous standby synchronous in the place of another one.
bool may_become_synchronous(const Facts& facts, const cluster::DatabaseNode& node);

/// What the agent does not watch of the failover, for "Not watched: ..."; else nullopt.
std::optional<Gap> unwatched_failover(const cluster::MetadataView& view);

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
