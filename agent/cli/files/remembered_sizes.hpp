#pragma once

#include "history/found.hpp"
#include "watch/remembered_sizes.hpp"

namespace druidwatch::cli {

/// Reads the sizes among these documents, and skips the others.
std::vector<watch::RememberedSizes> remembered_sizes(const history::Documents& documents);

history::Documents documents_of(const std::vector<watch::RememberedSizes>& sizes);

}  // namespace druidwatch::cli
