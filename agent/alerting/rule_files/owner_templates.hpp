#pragma once

#include "config/config.hpp"
#include "invariants/catalog.hpp"

// One rule is for all clusters, data sources and queries. So a template of Prometheus chooses the
// operator's labels and texts for each alert:
//
//     team: '{{ if eq $labels.druid_cluster "eu" }}data{{ else }}platform{{ end }}'

namespace druidwatch::alerting {

/// By the name of the label. Prometheus drops a label that is empty. `row` is nullptr for an alert
/// about the agents.
config::Labels label_templates(const config::Config& config, const invariants::Invariant* row);

/// Chooses a text of the alert's named query, or else `usual`, which is a template, too.
std::string query_template(const config::Config& config, const invariants::Invariant& row,
                           std::string config::NamedQuery::* text, std::string_view usual);

}  // namespace druidwatch::alerting
