#pragma once

#include <string>
#include <string_view>

#include "base/tier.hpp"
#include "base/time.hpp"
#include "config/config.hpp"

// Writes the parts of a rule file for Prometheus. People read it, too, so it is text with comments.

namespace druidwatch::alerting {

/// Writes a YAML scalar in single quotes. The text must not have line breaks.
std::string yaml_quoted(std::string_view text);

/// Writes a PromQL string in double quotes.
std::string promql_quoted(std::string_view text);

struct AlertingRule {
    std::string alert;  ///< without the prefix DruidHa
    std::string expr;   ///< one or more lines
    milliseconds hold{0};
    std::string_view severity;
    Tier tier;
    std::string_view summary;
    std::string description;  ///< a template of Prometheus
    std::string runbook;      ///< "zookeeper/QuorumLost"
};

struct RecordingRule {
    std::string record;
    std::string expr;
};

std::string group_head(std::string_view name, milliseconds interval = milliseconds{0});

/// Writes one rule. `runbooks` is as for `link_to_runbook`. If it is empty, the link leads to an
/// agent that Prometheus scrapes, because every agent serves the runbooks. While Prometheus can
/// scrape none, it leads to Prometheus itself.
std::string text_of(const AlertingRule& rule, std::string_view runbooks,
                    const config::Config& config);
std::string text_of(const RecordingRule& rule);

}  // namespace druidwatch::alerting
