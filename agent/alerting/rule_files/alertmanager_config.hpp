#pragma once

#include <string>

#include "config/config.hpp"

namespace druidwatch::alerting {

/// Writes a configuration for Alertmanager 0.25 and later. It has routes by severity, and an
/// inhibition for every cause that the catalog names. The receivers are placeholders.
std::string alertmanager_config(const config::Config& config);

}  // namespace druidwatch::alerting
