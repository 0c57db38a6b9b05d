#include "alerting/owners.hpp"

namespace druidwatch::alerting {

bool is_of_named_query(std::string_view invariant) { return invariant.starts_with("NamedQuery"); }

bool takes_texts_of_query(std::string_view invariant) {
    return invariant == invariants::rows::critical_query_fails.name;
}

void add_owner(Alert& alert, const cluster::ClusterView& view) {
    if (!view.druid) return;
    const auto& key = alert.key;
    if (const auto* entry =
            key.data_source.empty() ? nullptr : view.druid->limits_of(key.data_source))
        alert.labels_of_owner = entry->labels;
    const auto& queries = view.druid->named_queries;
    const auto query = std::ranges::find(queries, key.node, &cluster::NamedQuery::node);
    if (!is_of_named_query(key.name) || query == queries.end()) return;
    const auto& settings = *query->settings;
    alert.labels_of_owner = settings.labels;
    if (!takes_texts_of_query(key.name)) return;
    if (!settings.summary.empty()) alert.summary = settings.summary;
    alert.runbook_of_owner = settings.runbook_url;
}

}  // namespace druidwatch::alerting
