#include "invariants/queries/samples.hpp"

#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/paths/to_data_servers.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/queries/query_gaps.hpp"
#include "base/text.hpp"
#include "cluster/samples/sampling.hpp"
#include "cluster/samples/virtual_storage.hpp"

namespace druidwatch::invariants::samples {

using cluster::Broker;
using cluster::DruidView;
using cluster::Historical;
using Outcome = cluster::DataQuery::Outcome;
using Faults = std::vector<DataFault>;

namespace {

constexpr const char* real_data = "queries of real data";

/// Without ZooKeeper, the masters' timeout is that of their lock, and says nothing of data servers.
milliseconds crash_noticed_within(const cluster::ClusterView& view) {
    return view.druid->discovery_type() == "k8s" ? cluster::default_session_timeout
                                                 : session_timeout(view);
}

/// "Historical h1:8083"
std::string title_of(const DruidView& druid, const std::string& server) {
    return fmt::format("{} {}", is_task(druid, server) ? "the task at" : "Historical",
                       label_of_server(druid, server));
}

/// One sentence about the culprit of some faults that have the same kind of culprit.
std::string describe_culprit(const DruidView& druid, const Faults& faults) {
    std::vector<std::string> certain;
    std::vector<std::string> possible;
    for (const auto& [broker, path, blamed, since] : faults) {
        const auto servers =
            blamed.excuses_source() ? std::vector{blamed.target.node} : path->suspects;
        for (const auto& server : servers)
            (servers.size() == 1 ? certain : possible).push_back(title_of(druid, server));
    }
    auto& titles = certain.empty() ? possible : certain;
    sort_without_doubles(titles);
    const auto servers = (certain.empty() ? "one of " : "") + enumerate_some(titles);
    switch (faults.front().blamed.culprit) {
        case Culprit::target:
            return fmt::format("The fault is at {}, where the agent's direct requests fail, too.",
                               servers);
        case Culprit::link:
            return fmt::format("The connection to {} is cut: direct queries are answered there.",
                               servers);
        case Culprit::source:
            return fmt::format(
                "The fault is on the Broker's side: no data server is reached, although direct "
                "queries are answered by {}.",
                enumerate_some(titles));
        default:
            return fmt::format("They fail for {}, which the agent has not queried directly.",
                               servers);
    }
}

void add_evidence_of(const DataFault& fault, const Facts& facts, cluster::EvidenceList& list) {
    const auto& seen = fault.path->last;
    auto lines = fault.blamed.target.evidence;
    if (const auto* node = historical_called(facts.druid(), fault.path->suspects.front());
        node && lines.empty())
        lines = evidence_of_direct_query(*node);
    lines.insert(lines.begin(), said(fault.broker->node, seen,
                                     fmt::format("query of {}: {}", seen.answer->data_source,
                                                 seen.answer->error)));
    for (auto& line : lines) {
        if (std::ranges::count(list, line) == 0) list.push_back(std::move(line));
    }
}

/// The case in the runbook of DataQueriesFail.
std::string_view case_of(const DataFault& fault, const DruidView& druid) {
    if (fault.blamed.culprit == Culprit::link) return "connection";
    if (fault.blamed.culprit == Culprit::source) return "broker";
    if (fault.blamed.culprit != Culprit::target) return {};
    return is_task(druid, fault.blamed.target.node) ? "task" : "historical";
}

/// "Queries of events fail through Broker b1:8082. The connection to Historical h1:8083 is cut:
/// ..."
Verdict violation_of(const Faults& faults, const Facts& facts) {
    std::vector<std::string> brokers;
    std::vector<std::string> data_sources;
    std::map<Culprit, Faults> by_culprit;
    auto verdict = violated({}, {}).in_case(case_of(faults.front(), facts.druid()));
    for (const auto& fault : faults) {
        brokers.push_back(fault.broker->node);
        data_sources.push_back(fault.path->last.answer->data_source);
        by_culprit[fault.blamed.culprit].push_back(fault);
        if (fault.blamed.culprit == Culprit::target)
            verdict.culprits.push_back(label_of_server(facts.druid(), fault.blamed.target.node));
        if (fault.blamed.culprit == Culprit::source) verdict.culprits.push_back(fault.broker->node);
        add_evidence_of(fault, facts, verdict.evidence);
        verdict.last_proof = std::max(verdict.last_proof, {fault.path->last.answered.mono});
    }
    sort_without_doubles(verdict.culprits);
    sort_without_doubles(brokers);
    sort_without_doubles(data_sources);
    verdict.text =
        fmt::format("Queries of {} fail through {} {}.", enumerate_some(data_sources),
                    brokers.size() == 1 ? "Broker" : "the Brokers", enumerate_some(brokers));
    for (const auto& [culprit, its] : by_culprit)
        verdict.text += ' ' + describe_culprit(facts.druid(), its);
    return verdict;
}

/// Oldest first.
Faults faults_without_overload(const Facts& facts, const Broker& broker) {
    auto faults = data_faults(facts, broker);
    std::erase_if(faults, std::mem_fn(&DataFault::is_overload));
    std::ranges::sort(faults, {}, [](const DataFault& one) { return one.since.mono; });
    return faults;
}

bool has_result(const Broker& broker, Monotonic now) {
    return takes_sample_queries(broker, now) && broker.sample_queries.current(now);
}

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

/// The queries in the Brokers' last rounds that no Broker has run.
std::optional<Gap> refused_queries(const DruidView& druid, Monotonic now) {
    std::map<std::string, const cluster::SampleQuery*> refused;
    std::set<std::string> run;
    for (const auto& broker : druid.brokers) {
        const auto* round = broker.sample_queries.current(now);
        if (!round) continue;
        for (const auto& query : round->queries) {
            if (query.is_refused()) refused.emplace(query.data_source, &query);
            if (!query.is_refused()) run.insert(query.data_source);
        }
    }
    std::erase_if(refused, [&](const auto& one) { return run.contains(one.first); });
    if (refused.empty()) return {};
    const auto names = std::views::keys(refused);
    const auto& first = *refused.begin()->second;
    // The search for samples has shown that the user may read the data source.
    return gap_of_refusal(
        run.empty() ? real_data
                    : "sample queries of " + enumerate_some({names.begin(), names.end()}),
        {first.outcome, first.error, first.obstacle}, Remedy::write_query_context, druid);
}

/// Whether no Broker shows the agent's user as many data sources as the Coordinator has.
bool may_data_sources_be_hidden(const DruidView& druid, Monotonic now) {
    return std::ranges::none_of(druid.brokers, [&](const Broker& broker) {
        const auto* tables = broker.tables.current(now);
        return tables && !tables->is_empty() && tables->size() >= druid.data->sources.size();
    });
}

std::optional<Gap> unsampled_servers(const DruidView& druid,
                                     const cluster::SampleCoverage& coverage, Monotonic now) {
    const auto at = [](std::vector<std::string> servers) {
        return real_data + (servers.empty() ? "" : " at " + enumerate_some(std::move(servers)));
    };
    const bool has_samples = !coverage.servers.empty();
    if (const auto on_disk = servers_on_disk(druid, now); has_samples && !on_disk.are_all)
        return gap_of_storage(at({on_disk.others.begin(), on_disk.others.end()}), druid);
    if (coverage.left_out.empty() && (has_samples || coverage.error.empty())) return {};
    const auto what = has_samples ? at(coverage.left_out.items()) : real_data;
    if (!coverage.error.empty()) return Gap{what, Remedy::none, coverage.error};
    if (may_data_sources_be_hidden(druid, now))
        return Gap{what, Remedy::read_data, "they need READ on a DATASOURCE"};
    return Gap{what, Remedy::none, "no sample was found yet"};
}

}  // namespace

bool are_sent(const cluster::ClusterView& view) {
    return view.druid && view.druid->has_sample_queries &&
           std::ranges::any_of(view.druid->brokers,
                               [](const Broker& one) { return one.storage.newest() != nullptr; });
}

Verdict data_queries_fail(const Facts& facts) {
    for (const auto& group : deciding_brokers(facts.druid(), facts.now)) {
        Faults faults;
        std::vector<Instant> beginnings;  // one for each Broker that fails
        for (const auto* broker : group) {
            const auto its = faults_without_overload(facts, *broker);
            if (!its.empty()) beginnings.push_back(its.front().since);
            faults.insert(faults.end(), its.begin(), its.end());
        }
        if (2 * beginnings.size() <= group.size()) continue;
        std::ranges::sort(beginnings, {}, &Instant::mono);
        return violation_of(faults, facts)
            .from(beginnings[group.size() / 2])
            .after(crash_noticed_within(facts.view) + page_after_session);
    }
    const bool is_proved = std::ranges::any_of(facts.druid().brokers, [&](const Broker& broker) {
        return serves(facts, broker) == true && broker.sample_queries.current(facts.now);
    });
    return is_proved ? holds() : unknown("No Broker has answered a query of real data lately.");
}

Verdicts data_servers_unreachable(const Facts& facts) {
    return evaluate_each(facts.druid().brokers, [&](const Broker& broker) {
        const auto faults = faults_without_overload(facts, broker);
        if (faults.empty() && has_result(broker, facts.now) &&
            !broker.failed_paths.awaits_confirmation())
            return holds();
        // Until the queries of the other Brokers have timed out, this may be part of the page.
        const auto is_new_timeout = [&](const DataFault& one) {
            return one.path->has_timed_out() && facts.now - one.path->since.mono < 30s;
        };
        if (!std::ranges::all_of(faults, is_new_timeout))
            return violation_of(faults, facts)
                .after(crash_noticed_within(facts.view) + warning_after_session);
        return unknown(
            fmt::format("It is not known whether {} reaches the Historicals.", broker.node));
    });
}

Verdicts segments_unreadable(const Facts& facts) {
    return evaluate_direct_queries(
        facts, Outcome::fails, [](const Historical& node, const auto& query) {
            return fmt::format("Historical {} is ready, but fails a query of {}: {}.", node.node,
                               query.data_source, query.error);
        });
}

Verdicts queries_time_out(const Facts& facts) {
    auto verdicts = evaluate_direct_queries(
        facts, Outcome::times_out, [](const Historical& node, const auto& query) {
            return fmt::format(
                "Historical {} runs, but is so busy that a small query of {} times out.", node.node,
                query.data_source);
        });
    for (const auto& fault : data_faults(facts)) {
        if (!fault.is_overload()) continue;
        const auto& server = fault.blamed.target.node;
        const auto node = label_of_server(facts.druid(), server);
        auto verdict = std::ranges::find(verdicts, node, &Verdict::node);
        if (verdict == verdicts.end()) verdict = verdicts.emplace(verdict);
        if (verdict->state == State::violated) continue;
        *verdict =
            violated(
                fmt::format("Small queries of {} time out at {}, which may only be busy.",
                            fault.path->last.answer->data_source, title_of(facts.druid(), server)),
                {})
                .proved_at(fault.path->last.answered.mono)
                .of(node);
        add_evidence_of(fault, facts, verdict->evidence);
    }
    return verdicts;
}

Gaps not_watched(const cluster::ClusterView& view, Monotonic now) {
    const auto& druid = *view.druid;
    if (!druid.has_sample_queries && !druid.brokers.empty())
        return {{real_data, Remedy::allow_sample_queries, "sample_queries is off"}};
    const auto* coverage = sample_coverage(druid);
    if (!coverage) return {};
    Gaps gaps;
    // Without a sample, a refusal is that of an earlier sample.
    const auto refused = coverage->servers.empty() ? std::nullopt : refused_queries(druid, now);
    for (auto gap : {refused, unsampled_servers(druid, *coverage, now)}) {
        if (gap) gaps.push_back(*std::move(gap));
    }
    return gaps;
}

}  // namespace druidwatch::invariants::samples
