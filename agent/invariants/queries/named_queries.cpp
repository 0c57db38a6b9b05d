#include "invariants/queries/named_queries.hpp"

#include "analysis/queries/named_queries.hpp"
#include "invariants/catalog.hpp"
#include "invariants/queries/data_sources.hpp"

namespace druidwatch::invariants::named_queries {
namespace {

using cluster::NamedQuery;

bool pages(const NamedQuery& query, QueryState state) {
    return state == QueryState::fails && query.settings->is_critical && query.answered;
}

bool warns(const NamedQuery& query, QueryState state) {
    return state == QueryState::fails_in_part ||
           (state == QueryState::fails && !pages(query, state));
}

Verdict as_violation(QueryStatus status) {
    auto verdict = violated(std::move(status.text), std::move(status.evidence));
    verdict.series = status.series;
    return std::move(verdict)
        .blaming(std::move(status.culprits.nodes))
        .in_case(status.culprits.kind)
        .proved_at(status.last_failure);
}

/// Whether another alert tells already that most queries fail at this node, whatever they ask.
bool fails_most_queries(const Facts& facts, const std::string& node) {
    const auto fails_mostly = [&](InvariantId row, const std::string& its_node = {}) {
        const auto& services = facts.view.recent_failures.services;
        const auto found = services.find({row.tier, row.name, its_node});
        return found != services.end() && found->second.fault == cluster::Intermittence::confirmed;
    };
    return fails_mostly(rows::no_broker) || fails_mostly(rows::balancer_down, node) ||
           (facts.druid().routers.find(node) && fails_mostly(rows::no_router));
}

Verdict fails_if(bool (*is_so)(const NamedQuery&, QueryState), const NamedQuery& query,
                 const Facts& facts) {
    auto status = status_of(query, facts);
    if (status.state == QueryState::unknown) return unknown(std::move(status.text));
    if (!is_so(query, status.state)) return holds();
    // As a cause, its long hold for timeouts would make Alertmanager delay all other pages.
    if (std::ranges::count(data_sources::down(facts), State::violated, &Verdict::state) > 0)
        return unknown(std::move(status.text));
    const auto is_told = [&](const auto& failure) {
        return fails_most_queries(facts, failure.who);
    };
    if (std::ranges::all_of(status.evidence, is_told)) return unknown(std::move(status.text));
    // Queries fail until Druid drops a data server that has crashed.
    return as_violation(std::move(status))
        .after(failover_budget(facts.view) + data_sources::after_failover);
}

}  // namespace

Verdicts critical_fail(const Facts& facts) {
    Verdicts verdicts;
    for (const auto& query : facts.druid().named_queries) {
        if (query.settings->is_critical)
            verdicts.push_back(fails_if(pages, query, facts).of(query.node));
    }
    return verdicts;
}

Verdicts others_fail(const Facts& facts) {
    return evaluate_each(facts.druid().named_queries,
                         [&](const NamedQuery& query) { return fails_if(warns, query, facts); });
}

Verdicts refused(const Facts& facts) {
    Verdicts verdicts;
    for (const auto& query : facts.druid().named_queries) {
        auto status = status_of(query, facts);
        if (status.state == QueryState::unknown) continue;  // `others_fail` says so
        const bool is_mistake = status.state == QueryState::mistake;
        verdicts.push_back((is_mistake ? as_violation(std::move(status)) : holds()).of(query.node));
    }
    return verdicts;
}

}  // namespace druidwatch::invariants::named_queries
