#pragma once

#include "base/shared_list.hpp"
#include "cluster/check.hpp"

namespace druidwatch::cluster {

/// The names of the lookups of one Historical, in ascending order. Their specs have users' rows and
/// passwords, so the agent keeps nothing of them.
struct Lookups {
    std::string tier{};  ///< druid.lookup.lookupTier
    SharedList<std::string> loaded{};
    SharedList<std::string> loading{};

    bool operator==(const Lookups&) const = default;
};
BOOST_DESCRIBE_STRUCT(Lookups, (), (tier, loaded, loading))
std::string describe(const Lookups& lookups);

/// Reads the answer without the tier. A lookup in `toDrop` does not count as loaded:
///
///     {"current":{"countries":{"version":"v1"}},"toLoad":{},"toDrop":[]}
Result<Lookups> parse_lookups(int status, std::string_view body);

/// Reads the properties of a Historical; nullopt if they do not show the tier.
///
///     {"druid.lookup.lookupTier":"hot"}
std::optional<std::string> lookup_tier_in(std::string_view properties);

}  // namespace druidwatch::cluster
