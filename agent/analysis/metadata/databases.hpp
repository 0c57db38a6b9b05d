#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "analysis/facts.hpp"
#include "cluster/evidence.hpp"
#include "cluster/metadata/metadata_view.hpp"

namespace druidwatch::analysis {

/// Whether this is an old failure that was reported again: the login waits for its next try, and
/// the server was not asked. See `DatabaseProbe::ask`.
template <class T>
bool was_not_asked(const cluster::Observation<T>& seen) {
    return !seen.answer && seen.asked.mono == seen.answered.mono;
}

/// A host and its database server usually restart in less time.
constexpr milliseconds longest_restart{3min};

/// Whether a standby without a receiver may be healthy. It may restore its log from an archive. Or
/// it is delayed on purpose and was restarted: PostgreSQL starts the receiver only after it has
/// replayed the log that it has.
bool needs_no_receiver(const cluster::DatabaseState& state);

/// "writable primary, timeline 1", "standby, streaming, timeline 1, replayed to 0/3000148",
/// "standby, streaming, transactions up to 0-1-167".
std::string description(const cluster::DatabaseState& state);

cluster::EvidenceList evidence_from(const cluster::DatabaseNode& node);
/// The same with the fact that decided: "standby, streaming; 40 s behind, the limit is 30 s".
cluster::EvidenceList evidence_from(const cluster::DatabaseNode& node, std::string_view fact);
cluster::EvidenceList evidence_from_all(const cluster::MetadataView& view);
/// The same with the server's identity, and with the lineage of its data if it tells one.
cluster::EvidenceList evidence_with_identity(const cluster::DatabaseNode& node, Monotonic now);
/// What a node that is down answered last. If it is silent, also what the other nodes say about
/// their replication with it, because that proves that it is down.
cluster::EvidenceList evidence_about_lost(const Facts& facts, const cluster::DatabaseNode& node);

/// The host of Druid's connectURI that its driver uses now. If the driver may use any of them, this
/// is one that is not writable, if there is one: the worst case. If it depends on a host that the
/// agent can't evaluate, it is that host. The view must have an endpoint.
const cluster::DatabaseNode& host_of_druid(const Facts& facts);

/// Whether each client of the primary is a watched standby that answers. Another client may be a
/// node that only the agent can't ask.
bool streams_only_to_known(const cluster::MetadataView& view, const cluster::DatabaseState& leading,
                           Monotonic now);

/// MySQL, MariaDB: the node that would be the primary without read_only; nullptr if there is none,
/// or if that is not clear.
const cluster::DatabaseNode* read_only_primary(const cluster::MetadataView& view, Monotonic now);

/// The lineage (identity of the data) that a node should have: the primary's, or else the one that
/// most nodes tell.
std::string expected_lineage(const cluster::MetadataView& view, Monotonic now);

/// Why `node` could not be promoted now without loss of data, or its manager would not do it; empty
/// if it could. nullopt if that is not known.
std::optional<std::vector<std::string>> obstacles_to_promotion(const Facts& facts,
                                                               const cluster::DatabaseNode& node);

/// Whether a standby receives from another standby, as in a cascade.
bool follows_a_standby(const cluster::MetadataView& view, const cluster::DatabaseNode& standby,
                       Monotonic now);

}  // namespace druidwatch::analysis
