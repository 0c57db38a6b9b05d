#pragma once

#include "history/found.hpp"
#include "watch/remembered_past.hpp"

namespace druidwatch::cli {

/// Reads the past of the clusters from these documents, and skips the others.
std::vector<watch::RememberedPast> remembered_past(const history::Documents& documents);

history::Documents documents_of(const std::vector<watch::RememberedPast>& all);

}  // namespace druidwatch::cli
