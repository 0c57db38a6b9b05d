#pragma once

#include <string_view>

#include "base/result.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::exporters {

/// What to correct in the configuration or the permissions if a question fails for this reason.
/// Empty if the cause is not there, for example if the server is down.
std::string_view remedy(const cluster::CheckId& asked, Reason reason);

}  // namespace druidwatch::exporters
