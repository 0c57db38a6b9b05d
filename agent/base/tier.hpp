#pragma once

#include <optional>
#include <string_view>

#include <boost/describe.hpp>
#include <fmt/format.h>

namespace druidwatch {

/// The part of a cluster that a node, a check or an alert belongs to. The names are public: they
/// are the values of the label `tier`. Keep them in alphabetical order, by which alerts are sorted.
BOOST_DEFINE_ENUM_CLASS(Tier, agent, balancer, broker, cluster, coordinator, historical, ingestion,
                        master, metadata, overlord, router, zookeeper)

inline std::string_view name_of(Tier tier) { return boost::describe::enum_to_string(tier, ""); }

/// nullopt for a name that only another release knows.
inline std::optional<Tier> parse_tier(std::string_view name) {
    Tier tier{};
    return boost::describe::enum_from_string(std::string(name).c_str(), tier) ? std::optional(tier)
                                                                              : std::nullopt;
}

}  // namespace druidwatch

template <>
struct fmt::formatter<druidwatch::Tier> : formatter<std::string_view> {
    auto format(druidwatch::Tier tier, auto& context) const {
        return formatter<std::string_view>::format(name_of(tier), context);
    }
};
