#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

/// All checks of one node: the newest answer or failure, how long it took, and how
/// often the check failed within the last hour. nullopt if no such node is asked.
/// `user` has logged in for this request.
std::optional<std::string> node_document(const watch::Snapshot& snapshot, std::string_view cluster,
                                         std::string_view node, std::string_view user = {});

}  // namespace druidwatch::exporters
