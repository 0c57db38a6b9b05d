#pragma once

#include "analysis/queries/query_culprits.hpp"
#include "analysis/rates/rates.hpp"
#include "cluster/evidence.hpp"

namespace druidwatch::analysis {

BOOST_DEFINE_ENUM_CLASS(QueryState, works, fails, fails_in_part, mistake, unknown)

/// "fails_in_part"
std::string_view name_of(QueryState state);

/// What the last rounds of a named query show, and whose fault a failure is.
struct QueryStatus {
    /// `fails`: at all Brokers that were asked, and most of the time.
    QueryState state = QueryState::unknown;
    std::string text{};  ///< sentences; empty if it works
    QueryCulprits culprits{};
    cluster::EvidenceList evidence{};
    Monotonic last_failure{};
    std::optional<Series> series{};  ///< set if it `fails`, although its last round was right
};

QueryStatus status_of(const cluster::NamedQuery& query, const Facts& facts);

}  // namespace druidwatch::analysis
