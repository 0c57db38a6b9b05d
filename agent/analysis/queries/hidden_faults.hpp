#pragma once

// The faults of a Historical that hit only some queries, so that small sample queries still work.

#include "analysis/facts.hpp"
#include "cluster/queries/query_log.hpp"

namespace druidwatch::analysis {

/// For each Broker and data server: the last of several timeouts of a query with a large answer,
/// while the small queries of both are fast.
std::vector<const cluster::Try*> lost_large_answers(const Facts& facts);

/// A segment whose queries fail again and again, while another segment of its server works.
struct DamagedSegment {
    const cluster::Try* last;
    /// Those that Druid's errors have named, in ascending order; else all that have the segment.
    std::vector<std::string> servers;
};
std::vector<DamagedSegment> damaged_segments(const Facts& facts);

struct ComparedLookups {
    const cluster::Historical* node;
    std::vector<std::string> lacked{};  ///< most other Historicals of its lookup tier have these
    bool are_all_loading = true;
    Monotonic compared_at{};  ///< the older of its own answer and the last answer that has them
};
/// Leaves out the lookup tiers that have no lookup.
std::vector<ComparedLookups> compare_lookups(const Facts& facts);

}  // namespace druidwatch::analysis
