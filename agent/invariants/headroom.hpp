#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// How many more nodes of a tier can fail before it stops serving, if the worst ones fail. Negative
/// if it has stopped; nullopt if that is not known.
struct Headroom {
    Tier tier;
    std::optional<int> nodes;

    bool operator==(const Headroom&) const = default;
};

/// One entry for each tier that the view has. Tiers that others depend on come first.
std::vector<Headroom> headroom(const Facts& facts);

/// The lowest number of all tiers; nullopt while one of them is not known. Historicals count only
/// after a loss, because one replica of the data is the operator's choice.
std::optional<int> lowest(const std::vector<Headroom>& tiers);

}  // namespace druidwatch::invariants
