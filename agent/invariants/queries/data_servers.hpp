#pragma once

#include "invariants/verdict.hpp"

// The rules about queries that fail at one Historical or task.

namespace druidwatch::invariants::data_servers {

/// The hold of QueriesTimeOut if small queries are fast. Then load is not the cause.
inline constexpr milliseconds large_answers_hold = 1min;
/// The Coordinator compares the lookups of each node every 2 min (druid.manager.lookups.period).
inline constexpr milliseconds lookup_hold = 3min;
/// The hold of LookupMissing while the Historical loads the lookup, which may have many rows.
inline constexpr milliseconds loading_lookup_hold = 30min;

// Each function is the row of the same name in the catalog.
Verdicts segments_unreadable(const Facts& facts);
Verdicts queries_time_out(const Facts& facts);
Verdicts lookup_missing(const Facts& facts);

}  // namespace druidwatch::invariants::data_servers
