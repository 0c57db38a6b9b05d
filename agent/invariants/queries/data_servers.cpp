#include "invariants/queries/data_servers.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/queries/hidden_faults.hpp"
#include "analysis/queries/query_culprits.hpp"
#include "cluster/samples/sampling.hpp"
#include "cluster/samples/virtual_storage.hpp"

namespace druidwatch::invariants::data_servers {

using cluster::Historical;
using Outcome = cluster::DataQuery::Outcome;

namespace {

/// Evaluates the last direct query of each Historical. `violation` gets one with this outcome.
Verdicts evaluate_direct_queries(const Facts& facts, Outcome outcome, const auto& violation) {
    const auto* coverage = sample_coverage(facts.druid());
    if (!coverage || !watches_historicals(facts.druid())) return {};
    const auto on_disk = servers_on_disk(facts.druid(), facts.now);
    const auto has_sample = [&](const std::string& name) {
        return std::ranges::binary_search(coverage->servers, name) && on_disk.has(name);
    };
    return evaluate_each(facts.druid().historicals, [&](const Historical& node) {
        if (const auto* failed = failed_direct_query(node, facts.now);
            failed && failed->outcome == outcome)
            return violated(violation(node, *failed), evidence_of_direct_query(node))
                .proved_by(node.sample_queries);
        // A Historical that has stopped fails no query any more, and has its own alerts.
        const auto* is_ready = node.ready.current(facts.now);
        const bool is_awaited =
            is_ready && *is_ready && !node.sample_queries.newest() &&
            (has_sample(node.node) || std::ranges::any_of(node.also, has_sample));
        return is_awaited
                   ? unknown(fmt::format("{} has not answered a sample query yet.", node.node))
                   : holds();
    });
}

/// Makes `violation` the verdict of a data server, unless that verdict is violated already.
void add_violation(Verdicts& verdicts, const Facts& facts, const std::string& server,
                   Verdict violation) {
    const auto node = label_of_server(facts.druid(), server);
    auto verdict = std::ranges::find(verdicts, node, &Verdict::node);
    if (verdict == verdicts.end()) verdict = verdicts.emplace(verdict);
    if (verdict->state != State::violated) *verdict = std::move(violation).of(node);
}

Verdict violation_by_try(std::string text, const cluster::Try& last, std::string_view what) {
    return violated(std::move(text),
                    {{last.node, fmt::format("{}: {}", what, last.error), last.answered.wall}})
        .proved_at(last.answered.mono);
}

}  // namespace

Verdicts segments_unreadable(const Facts& facts) {
    auto verdicts = evaluate_direct_queries(
        facts, Outcome::fails, [](const Historical& node, const auto& query) {
            return fmt::format("Historical {} is ready, but fails a query of {}: {}.", node.node,
                               query.data_source, query.error);
        });
    for (const auto& [last, servers] : damaged_segments(facts)) {
        auto text =
            fmt::format("Queries of the segment of {} fail at {}: {}. Other segments work there.",
                        last->segment, enumerate(servers), last->error);
        add_violation(
            verdicts, facts, servers.front(),
            violation_by_try(std::move(text), *last, "query of this segment").in_case("segment"));
    }
    return verdicts;
}

Verdicts queries_time_out(const Facts& facts) {
    auto verdicts = evaluate_direct_queries(
        facts, Outcome::times_out, [](const Historical& node, const auto& query) {
            return fmt::format(
                "Historical {} runs, but is so busy that a small query of {} times out.", node.node,
                query.data_source);
        });
    for (const auto& fault : query_faults(facts)) {
        if (!fault.is_overload()) continue;
        const auto& server = fault.blamed.target.node;
        auto verdict =
            violated(
                fmt::format("Small queries of {} time out at {}, which may only be busy.",
                            fault.failed.last->subject, title_of_server(facts.druid(), server)),
                {})
                .proved_at(fault.failed.last->answered.mono);
        add_evidence_of(fault, facts.druid(), verdict.evidence);
        add_violation(verdicts, facts, server, std::move(verdict));
    }
    for (const auto* last : lost_large_answers(facts)) {
        auto text = fmt::format(
            "Large answers of {} don't reach Broker {}, although small ones come at once.",
            title_of_server(facts.druid(), last->host), last->node);
        add_violation(verdicts, facts, last->host,
                      violation_by_try(std::move(text), *last, "query with an answer of 4 kB")
                          .after(large_answers_hold)
                          .in_case("large"));
    }
    return verdicts;
}

Verdicts lookup_missing(const Facts& facts) {
    Verdicts verdicts;
    for (const auto& [node, lacked, are_all_loading, compared_at] : compare_lookups(facts)) {
        auto verdict = holds();
        if (!lacked.empty()) {
            const auto& seen = *node->lookups.last_answer();
            verdict = violated(fmt::format("Historical {} lacks the lookup {}, unlike other "
                                           "Historicals of the lookup tier {}.{}",
                                           node->node, enumerate_some(lacked), seen.answer->tier,
                                           are_all_loading ? " It is still loading." : ""),
                               {said(node->node, seen, describe(*seen.answer))})
                          .after(are_all_loading ? loading_lookup_hold : lookup_hold)
                          .proved_at(compared_at);
        }
        verdicts.push_back(std::move(verdict).of(node->node));
    }
    return verdicts;
}

}  // namespace druidwatch::invariants::data_servers
