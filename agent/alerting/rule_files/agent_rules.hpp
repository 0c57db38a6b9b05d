#pragma once

#include <string>
#include <string_view>

#include "config/own_labels.hpp"

namespace druidwatch::alerting {

/// The group of alerting rules about the agents themselves. For `runbooks` see `text_of`.
std::string agent_rules(std::string_view runbooks, const config::OwnLabels& labels);

}  // namespace druidwatch::alerting
