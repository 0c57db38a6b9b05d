#pragma once

#include "analysis/gap.hpp"
#include "invariants/verdict.hpp"

// Whether the Brokers get rows from each Historical and task, by the sample queries. Druid does not
// try another replica after an error, so one bad data server fails nearly each wide query.

namespace druidwatch::invariants::samples {

/// Queries fail until the session of a crashed data server ends. The page waits this much longer.
inline constexpr milliseconds page_after_session = 20s;
/// The other Brokers get some seconds to fail, too. Then one fault is one message.
inline constexpr milliseconds warning_after_session = 27s;

/// False in `/probe`, and for a recording of a release without sample queries.
bool are_sent(const cluster::ClusterView& view);

// Each function is the row of the same name in the catalog.
Verdict data_queries_fail(const Facts& facts);
Verdicts data_servers_unreachable(const Facts& facts);

/// What no sample query proves, and why, for "Not watched: ...".
Gaps not_watched(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants::samples
