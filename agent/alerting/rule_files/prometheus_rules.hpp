#pragma once

#include <string>
#include <string_view>

#include "config/config.hpp"

namespace druidwatch::alerting {

/// Writes a rule file for Prometheus 2.42 and later. For every row of the catalog it has the alert
/// that the agent also pushes, with the same labels. It also has alerts about the agents that only
/// Prometheus can raise, and the availability of every tier.
///
/// The overrides of the configuration are applied. `runbooks` is where links to runbooks lead, see
/// `text_of`.
std::string prometheus_rules(const config::Config& config, std::string_view runbooks = {});

}  // namespace druidwatch::alerting
