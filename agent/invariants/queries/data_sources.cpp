#include "invariants/queries/data_sources.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/paths/to_brokers.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/queries/entry_points.hpp"
#include "analysis/queries/limited_brokers.hpp"
#include "analysis/queries/query_culprits.hpp"
#include "analysis/queries/query_gaps.hpp"
#include "cluster/queries/record_tries.hpp"

namespace druidwatch::invariants::data_sources {
namespace {

using cluster::Broker;
using cluster::DataQueries;
using cluster::DataQuery;
using cluster::DruidView;
using cluster::ObservationHistory;
using cluster::Tables;
using Outcome = DataQuery::Outcome;

/// A violation wins, then a doubt.
Verdict worse(Verdict first, Verdict second) {
    return first.state == State::violated || second.state == State::holds ? std::move(first)
                                                                          : std::move(second);
}

// Tables

/// An answer from before the Broker's last start says nothing about its tables.
const Tables* tables_of(const Broker& broker, Monotonic now) {
    return broker.tables.current(now, broker.ready.timeline().since_restart());
}

bool has(const auto& names, const std::string& name) { return std::ranges::count(names, name) > 0; }

/// The missing tables that are a fault. A new data source gets its table a moment after its
/// segments. So a single table counts only if a Broker has had it, or if the file names it.
std::vector<std::string> lacked_by(const Tables& tables, const DruidView& druid) {
    auto lacked = tables.missing.items();
    std::erase_if(lacked, [&](const std::string& name) {
        return !tables.known.empty() && !druid.seen_tables->contains(name) &&
               !has(druid.data_sources, name);
    });
    return lacked;
}

cluster::Evidence evidence_of_tables(const Broker& broker) {
    const auto& seen = *broker.tables.newest();
    return said(broker.node, seen, describe(*seen.answer));
}

Verdict lacks_tables(const Facts& facts, const Broker& broker) {
    if (!broker.ready.current(facts.now))
        return unknown(fmt::format("It is not known which tables {} has.", broker.node));
    const auto* tables = tables_of(broker, facts.now);
    const auto lacked = tables ? lacked_by(*tables, facts.druid()) : std::vector<std::string>();
    if (lacked.empty()) return holds();
    return violated(fmt::format("Broker {} has segments of {}, but its SQL has no such table. "
                                "Queries there fail with \"Object not found\".",
                                broker.node, enumerate_some(lacked)),
                    {evidence_of_tables(broker)})
        .proved_by(broker.tables);
}

Verdict lacks_data_sources(const Facts& facts, const Broker& broker) {
    const auto& lacked = broker.lacked.twice;
    if (lacked.empty() || !broker.ready.current(facts.now) || !tables_of(broker, facts.now))
        return holds();
    const auto* settings = broker.settings.last_answer();
    const bool has_own_list = settings && !settings->answer->usable.watched_data_sources.empty();
    return violated(
               fmt::format(
                   "Broker {} has no segment of {}, unlike other Brokers of the service {}. "
                   "Native queries there return no rows, and SQL queries fail.{}",
                   broker.node, enumerate_some(lacked.items()), broker.service_name(),
                   has_own_list ? " This Broker has druid.broker.segment.watchedDataSources." : ""),
               {evidence_of_tables(broker)})
        .after(lacked_sources_hold)
        .proved_by(broker.tables);
}

/// Violated if no Broker has any table, or a table that the file names. If they have lost another
/// table, queries are not proved. That is no page, because nobody may need that data source.
Verdict all_lack_tables(const Facts& facts, const auto& is_concerned) {
    const auto& druid = facts.druid();
    const auto lacks_any = [](const Broker& broker) {
        const auto* seen = broker.tables.last_answer();
        return seen && !seen->answer->missing.empty();
    };
    const auto answers = [&](const Broker& broker) {
        return broker.ready.current(facts.now) != nullptr;
    };
    if (!druid.brokers.empty() && std::ranges::none_of(druid.brokers, answers) &&
        druid.data_sources.empty())
        return unknown("No Broker tells which tables it has.");
    if (std::ranges::none_of(druid.brokers, lacks_any)) return holds();

    std::set<std::string> known;
    std::set<std::string> missing;
    cluster::EvidenceList evidence;
    Monotonic last_proof{};
    const Broker* not_asked = nullptr;
    for (const auto& broker : druid.brokers) {
        if (serves(facts, broker) != true || is_sql_off(broker)) continue;
        const auto* tables = tables_of(broker, facts.now);
        if (!tables && !broker.tables.failure(facts.now)) not_asked = &broker;
        if (!tables) continue;
        known.insert(tables->known.begin(), tables->known.end());
        missing.insert(tables->missing.begin(), tables->missing.end());
        evidence.push_back(evidence_of_tables(broker));
        last_proof = std::max(last_proof, broker.tables.newest()->answered.mono);
    }
    const auto is_needed = [&](const std::string& name) {
        return known.empty() || has(druid.data_sources, name);
    };
    std::erase_if(missing, [&](const std::string& name) {
        return known.contains(name) || !is_concerned(name) ||
               (!is_needed(name) && !druid.seen_tables->contains(name));
    });
    if (missing.empty()) return holds();
    const auto names = enumerate_some({missing.begin(), missing.end()});
    if (std::ranges::none_of(missing, is_needed))
        return unknown(fmt::format("The SQL of all Brokers has lost the table of {}.", names),
                       std::move(evidence));
    if (not_asked)
        return unknown(
            fmt::format("It is not known whether {} has a table for {}.", not_asked->node, names));
    const bool were_seen = std::ranges::any_of(missing, [&](const std::string& name) {
        return is_needed(name) && druid.seen_tables->contains(name);
    });
    return violated(
               fmt::format("The Brokers have segments of {}, but the SQL of no Broker has such "
                           "a table. Queries fail with \"Object not found\".",
                           names),
               std::move(evidence))
        .about({missing.begin(), missing.end()})
        .after(were_seen ? lost_tables_hold : new_tables_hold)
        .proved_at(last_proof);
}

// Queries

/// A Broker, a Router or a load balancer, and its answers to the queries of data.
struct QueriedNode {
    const std::string& node;
    const ObservationHistory<DataQueries>& queries;
    bool takes_queries;      ///< else another alert tells why queries fail there
    bool may_lack_segments;  ///< on purpose
};

/// A node that has restarted since its last failure counts as not asked yet.
QueriedNode unless_outdated(const Facts& facts, QueriedNode at) {
    const auto tries =
        cluster::QueryLog::tries(facts.druid(), {cluster::TriesOf::Kind::data_sources, at.node});
    if (!tries.empty() && at.queries.newest() &&
        tries.back().answered.mono == at.queries.newest()->answered.mono)
        at.takes_queries = at.takes_queries && !is_outdated(facts, tries.back());
    return at;
}

QueriedNode queried(const Facts& facts, const Broker& broker) {
    const auto* settings = broker.settings.last_answer();
    return unless_outdated(facts, {broker.node, broker.data_queries, serves(facts, broker) == true,
                                   settings && settings->answer->usable.is_limited()});
}

template <class Node>
QueriedNode queried(const Facts& facts, const Node& node) {
    const auto outcome = entry_point(facts, node).outcome;
    return unless_outdated(
        facts, {node.node, node.data_queries,
                outcome == EntryPoint::Outcome::answers || outcome == EntryPoint::Outcome::untested,
                !limited_brokers(facts.druid()).empty()});
}

/// nullopt if the node has not answered this query lately.
std::optional<DataQuery> last_query(const QueriedNode& at, const std::string& name, Monotonic now) {
    if (!at.takes_queries) return {};
    if (const auto* all = at.queries.current(now); all && all->by_data_source.contains(name))
        return all->by_data_source.at(name);
    const auto* failure = at.queries.failure(now);
    return failure ? cluster::query_without_response(*failure) : std::nullopt;
}

/// What the last queries of one data source show at some nodes.
struct Findings {
    bool is_answered = false;
    bool is_hidden = false;  ///< from the agent, by its rights
    bool do_all_time_out = true;
    std::string error;  ///< the first one
    cluster::EvidenceList failures;
    Monotonic last_failure{};
};

Findings findings_about(const std::string& name, std::span<const QueriedNode> nodes,
                        Monotonic now) {
    Findings found;
    for (const auto& at : nodes) {
        const auto query = last_query(at, name, now);
        if (!query) continue;
        const auto outcome = query->outcome;
        found.is_answered |= outcome == Outcome::answered || outcome == Outcome::busy;
        found.is_hidden |= outcome == Outcome::not_allowed;
        if (outcome == Outcome::answered || outcome == Outcome::busy ||
            outcome == Outcome::not_allowed)
            continue;
        const auto& seen = *at.queries.newest();
        if (found.error.empty()) found.error = describe(*query);
        found.do_all_time_out &= outcome == Outcome::times_out;
        found.failures.push_back(said(at.node, seen, name + ": " + describe(*query)));
        found.last_failure = std::max(found.last_failure, seen.answered.mono);
    }
    return found;
}

/// Adds whose fault it is that the queries fail at `node`.
Verdict with_culprit(Verdict verdict, const Facts& facts, const std::string& node) {
    const auto fault = fault_of_data_sources(facts, node);
    if (!fault) return verdict;
    auto culprits = culprits_of(facts.druid(), {&*fault, 1});
    verdict.text += culprits.sentences;
    verdict.may_pass_on = culprits.kind != "connection" || fault->source() != node;
    return std::move(verdict).blaming(std::move(culprits.nodes)).in_case(culprits.kind);
}

/// Violated if one of the data sources is answered at none of the nodes, and fails at any of them.
/// `hold` is that for errors; nullopt: that of the row.
Verdict fail_at_all(const std::vector<std::string>& names, std::span<const QueriedNode> nodes,
                    std::string_view where, std::optional<milliseconds> hold, const Facts& facts) {
    std::vector<std::string> failing;
    std::vector<std::string> not_asked;
    std::optional<Findings> worst;
    for (const auto& name : names) {
        auto found = findings_about(name, nodes, facts.now);
        if (found.is_answered) continue;
        if (found.failures.empty()) {
            if (!found.is_hidden) not_asked.push_back(name);
            continue;
        }
        failing.push_back(name);
        if (!worst || (worst->do_all_time_out && !found.do_all_time_out)) worst = std::move(found);
    }
    if (worst) {
        auto verdict =
            violated(fmt::format("Queries of {} {} {}: {}.", enumerate_some(failing),
                                 worst->do_all_time_out ? "time out" : "fail", where, worst->error),
                     worst->failures)
                .proved_at(worst->last_failure)
                .about(failing);
        verdict.hold = worst->do_all_time_out ? timeout_hold : hold;
        return with_culprit(std::move(verdict), facts, worst->failures.front().who);
    }
    if (not_asked.empty()) return holds();
    return unknown(fmt::format("It is not known whether queries of {} work {}.",
                               enumerate_some(not_asked), where));
}

Verdict queries_fail_at(const Facts& facts, const auto& node) {
    auto names = facts.druid().data_sources;
    if (names.empty()) return holds();
    const auto at = queried(facts, node);
    std::erase_if(names, [&](const std::string& name) {
        const auto query = last_query(at, name, facts.now);
        return at.may_lack_segments && query && query->outcome == Outcome::no_segments;
    });
    return fail_at_all(names, {&at, 1}, "through " + node.node, {}, facts);
}

/// A Router or load balancer is not blamed while a Broker fails queries, hangs or has just died.
Verdict queries_fail_through(const Facts& facts, const auto& node) {
    auto verdict = queries_fail_at(facts, node);
    if (verdict.state != State::violated) return verdict;
    const auto asked = node.data_queries.newest()->asked.mono;
    const auto blamed = blame(path_of_request(facts, node, asked));
    if (!blamed.excuses_source()) return verdict;
    return unknown(fmt::format("{} Broker {} may be the cause.", verdict.text, blamed.target.node),
                   std::move(verdict.evidence));
}

/// One of the last queries of this data source, if no node has run it; else nullptr.
const DataQuery* refused_everywhere(const std::string& name, const DruidView& druid,
                                    Monotonic now) {
    std::vector<const DataQuery*> queries;
    for_each_kind(druid, [&](const auto& nodes) {
        if constexpr (requires { nodes.front().data_queries; }) {
            for (const auto& node : nodes) {
                const auto* all = node.data_queries.current(now);
                if (all && all->by_data_source.contains(name))
                    queries.push_back(&all->by_data_source.at(name));
            }
        }
    });
    const bool are_refused =
        !queries.empty() && std::ranges::all_of(queries, &DataQuery::is_refused);
    return are_refused ? queries.front() : nullptr;
}

/// Sentences after a space, if Druid has no used segment of a named data source. Else empty.
std::string advice_if_dropped(const DruidView& druid, std::vector<std::string> dropped,
                              std::span<const QueriedNode> nodes, Monotonic now) {
    const auto& data = *druid.data;
    std::erase_if(dropped, [&](const std::string& name) {
        const auto finds_no_segment = [&](const QueriedNode& at) {
            const auto query = last_query(at, name, now);
            return query && query->outcome == Outcome::no_segments;
        };
        return data.sources.contains(name) || std::ranges::none_of(nodes, finds_no_segment);
    });
    if (!data.counted_at || dropped.empty()) return {};
    const bool had_segments = std::ranges::any_of(
        dropped, [&](const std::string& name) { return data.sizes->shrunk.contains(name); });
    return fmt::format(
        " Druid has no used segment of {}{}. If that is intended, remove the name from "
        "`data_sources`.",
        enumerate_some(dropped), had_segments ? " any more: the data was dropped" : "");
}

/// For the data sources for which `is_concerned` is true.
Verdict are_down(const Facts& facts, std::span<const QueriedNode> nodes, const auto& is_concerned) {
    auto names = facts.druid().data_sources;
    std::erase_if(names, std::not_fn(is_concerned));
    auto of_queries = fail_at_all(names, nodes, "through all Brokers",
                                  failover_budget(facts.view) + after_failover, facts);
    if (of_queries.state == State::violated)
        of_queries.text += advice_if_dropped(facts.druid(), names, nodes, facts.now);
    return worse(all_lack_tables(facts, is_concerned), std::move(of_queries));
}

}  // namespace

Verdicts down(const Facts& facts) {
    const auto& druid = facts.druid();
    std::vector<QueriedNode> nodes;
    if (!druid.data_sources.empty()) {
        for (const auto& one : druid.brokers) nodes.push_back(queried(facts, one));
        for (const auto& one : druid.routers) nodes.push_back(queried(facts, one));
        for (const auto& one : druid.balancers) nodes.push_back(queried(facts, one));
    }
    auto alone = druid.data_sources;
    std::erase_if(alone, [&](const auto& name) { return !has_own_alerts(druid.limits, name); });
    Verdicts all;
    all.push_back(
        are_down(facts, nodes, [&](const std::string& name) { return !has(alone, name); }));
    for (const auto& own : alone)
        all.push_back(are_down(facts, nodes, [&](const std::string& name) {
                          return name == own;
                      }).only_for(own));
    return all;
}

Verdict fails_at(const Facts& facts, const Broker& broker) {
    return worse(worse(lacks_tables(facts, broker), lacks_data_sources(facts, broker)),
                 queries_fail_at(facts, broker));
}

Verdicts fails(const Facts& facts, Tier tier) {
    const auto& druid = facts.druid();
    const auto of_entry_point = [&](const auto& node) { return queries_fail_through(facts, node); };
    if (tier == Tier::router) return evaluate_each(druid.routers, of_entry_point);
    if (tier == Tier::balancer) return evaluate_each(druid.balancers, of_entry_point);
    return evaluate_each(druid.brokers, [&](const Broker& one) { return fails_at(facts, one); });
}

Gaps not_watched(const DruidView& druid, Monotonic now) {
    Gaps gaps;
    const auto hides_tables = [&](const Broker& broker) {
        const auto* tables = broker.tables.current(now, cluster::Epoch(druid.data->loaded_since));
        return tables && tables->is_empty();
    };
    if (druid.data->loaded_since && !druid.brokers.empty() &&
        std::ranges::all_of(druid.brokers, hides_tables))
        gaps.push_back({"the tables of SQL", Remedy::read_data, "no READ on a data source"});

    std::map<Remedy, std::pair<Gap, std::vector<std::string>>> by_remedy;
    for (const auto& name : druid.data_sources) {
        const auto* query = refused_everywhere(name, druid, now);
        if (!query) continue;
        auto gap = gap_of_refusal("queries of ", *query, Remedy::read_data, druid);
        if (gap.remedy == Remedy::read_data) gap.why = "not allowed";
        by_remedy.try_emplace(gap.remedy, gap, std::vector<std::string>())
            .first->second.second.push_back(name);
    }
    for (auto& [gap, names] : by_remedy | std::views::values) {
        gap.what += enumerate_some(names);
        gaps.push_back(std::move(gap));
    }
    return gaps;
}

}  // namespace druidwatch::invariants::data_sources
