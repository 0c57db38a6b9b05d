#pragma once

#include "cluster/metadata/metadata_view.hpp"

namespace druidwatch::analysis {

/// For a silent database node: whether the nodes that it replicated with have lost it, too.
bool have_others_lost(const cluster::MetadataView& view, const cluster::DatabaseNode& node,
                      Monotonic now);

}  // namespace druidwatch::analysis
