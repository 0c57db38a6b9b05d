#pragma once

#include <map>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {

/// The shortest and the longest hold that the alert of a row may have. The agent knows the case
/// when it pushes an alert; a rule of Prometheus does not.
struct Holds {
    milliseconds shortest;
    milliseconds longest;
};

Holds holds_of(const invariants::Invariant& row, const config::Global& global);

/// A part of a row's alerts that has one severity and one hold. `is` and `is_not` say which labels
/// the alerts of this part have. Without an override, one part has all alerts.
struct RuleCase {
    std::map<std::string, std::string> is;
    std::vector<std::pair<std::string, std::string>> is_not;
    invariants::Severity severity = invariants::Severity::warning;
    Holds holds{};
};

/// Divides a row's alerts into parts, as the overrides say. No alert is in two parts.
std::vector<RuleCase> cases_of(const invariants::Invariant& row, const config::Config& config);

}  // namespace druidwatch::alerting
