#pragma once

#include "alerting/alert.hpp"
#include "cluster/cluster_view.hpp"

namespace druidwatch::alerting {

/// Whether the node of the row's alerts is the name of a query.
bool is_of_named_query(std::string_view invariant);
/// Whether they get the query's own `summary` and `runbook_url`. These are about a wrong answer,
/// and don't help if Druid refuses the query.
bool takes_texts_of_query(std::string_view invariant);

/// Adds what the file says about the alert's data source or named query. The rules for Prometheus
/// add the same: see rule_files/owner_templates.hpp.
void add_owner(Alert& alert, const cluster::ClusterView& view);

}  // namespace druidwatch::alerting
