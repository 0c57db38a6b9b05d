#pragma once

#include <string>
#include <vector>

#include "cli/audit/finding.hpp"

namespace druidwatch::cli::auditing {

/// Writes the audit for a person. For each cluster: the counts, then the requirements grouped by
/// the document that demands them. What is broken or unknown has a remedy.
std::string text_of(const std::vector<ClusterAudit>& audits);

}  // namespace druidwatch::cli::auditing
