#include "invariants/queries/samples.hpp"

#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/queries/query_culprits.hpp"
#include "analysis/queries/query_gaps.hpp"
#include "base/text.hpp"
#include "cluster/samples/sampling.hpp"
#include "cluster/samples/virtual_storage.hpp"

namespace druidwatch::invariants::samples {

using cluster::Broker;
using cluster::DruidView;
using Faults = std::vector<QueryFault>;

namespace {

constexpr const char* real_data = "queries of real data";

/// Without ZooKeeper, the masters' timeout is that of their lock, and says nothing of data servers.
milliseconds crash_noticed_within(const cluster::ClusterView& view) {
    return view.druid->discovery_type() == "k8s" ? cluster::default_session_timeout
                                                 : session_timeout(view);
}

/// "Queries of events fail through Broker b1:8082. The connection to Historical h1:8083 is cut:
/// ..."
Verdict violation_of(const Faults& faults, const Facts& facts) {
    std::vector<std::string> brokers;
    std::vector<std::string> data_sources;
    bool do_all_time_out = true;
    auto culprits = culprits_of(facts.druid(), faults);
    auto verdict = violated({}, {}).blaming(std::move(culprits.nodes)).in_case(culprits.kind);
    verdict.may_pass_on = culprits.kind != "connection";
    for (const auto& fault : faults) {
        const auto& last = *fault.failed.last;
        brokers.push_back(last.node);
        data_sources.push_back(last.subject);
        do_all_time_out &= last.has_timed_out();
        add_evidence_of(fault, facts.druid(), verdict.evidence);
        verdict.last_proof = std::max(verdict.last_proof, {last.answered.mono});
    }
    sort_without_doubles(brokers);
    sort_without_doubles(data_sources);
    verdict.text = fmt::format("Queries of {} {} through {} {}.{}", enumerate_some(data_sources),
                               do_all_time_out ? "time out" : "fail",
                               brokers.size() == 1 ? "Broker" : "the Brokers",
                               enumerate_some(brokers), culprits.sentences);
    return verdict;
}

/// Oldest first.
Faults faults_without_overload(const Facts& facts, const Broker& broker) {
    auto faults = query_faults(facts, broker);
    std::erase_if(faults, std::mem_fn(&QueryFault::is_overload));
    std::ranges::sort(faults, {}, [](const QueryFault& one) { return one.since.mono; });
    return faults;
}

bool has_result(const Broker& broker, Monotonic now) {
    return takes_sample_queries(broker, now) && broker.sample_queries.current(now);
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
            !awaits_confirmation(open_failures(facts.druid(), broker)))
            return holds();
        // Until the queries of the other Brokers have timed out, this may be part of the page.
        const auto is_new_timeout = [&](const QueryFault& one) {
            return one.failed.last->has_timed_out() && facts.now - one.failed.since.mono < 30s;
        };
        if (!std::ranges::all_of(faults, is_new_timeout))
            return violation_of(faults, facts)
                .after(crash_noticed_within(facts.view) + warning_after_session);
        return unknown(
            fmt::format("It is not known whether {} reaches the Historicals.", broker.node));
    });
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
