#pragma once

#include <string>
#include <string_view>

#include "config/config.hpp"

namespace druidwatch::alerting {

/// The group of alerting rules about the agents themselves. For `runbooks` see `text_of`.
std::string agent_rules(std::string_view runbooks, const config::Config& config);

}  // namespace druidwatch::alerting
