#pragma once

#include <string>
#include <string_view>

#include "alerting/alert.hpp"

namespace druidwatch::exporters {

/// A link to Alertmanager's form for a silence that matches only this alert.
std::string silence_url(std::string_view alertmanager, const alerting::Alert& alert);

/// Returns the URL of the alert's runbook: `base`, tier, name and the query that fills it in. Empty
/// if `base` is empty.
std::string runbook_url(std::string_view base, const alerting::Alert& alert);

}  // namespace druidwatch::exporters
