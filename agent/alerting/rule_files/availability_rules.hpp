#pragma once

#include <string>

namespace druidwatch::alerting {

/// The groups of recording rules that record how available each part and each tier was.
std::string availability_rules();

}  // namespace druidwatch::alerting
