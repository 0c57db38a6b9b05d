#pragma once

#include <string>
#include <vector>

#include "config/config.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {

/// An inhibition of Alertmanager: while the source fires, the targets are not notified. A source
/// that is only a warning must not inhibit a critical alert, because then nobody would be paged.
struct Inhibition {
    std::string source_tier;
    std::string source;  ///< this and the targets are alerts without the prefix DruidHa
    bool is_source_critical = false;
    std::string target_tier;
    std::vector<std::string> targets;
    std::vector<std::string> equal;  ///< labels that must have the same values on both
};

/// An inhibition for every cause that the catalog names, and for the causes among the agents' own
/// alerts. The severities are those of the catalog and of the overrides.
std::vector<Inhibition> inhibitions(const config::Config& config);

/// Some causes fire later than the alerts that they should inhibit, because their hold is longer.
/// Returns the longest such delay, at most a minute. Looks only at inhibited alerts that are
/// critical and their critical causes, or only at inhibited alerts that are not critical.
milliseconds longest_cause_delay(const config::Config& config, bool of_critical);

}  // namespace druidwatch::alerting
