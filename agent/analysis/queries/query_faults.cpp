#include "analysis/queries/query_faults.hpp"

#include "cluster/samples/sampling.hpp"

namespace druidwatch::analysis {

using cluster::Broker;
using cluster::DruidView;
using cluster::Epoch;
using cluster::FailedTries;
using cluster::QueryLog;
using cluster::TriesOf;
using cluster::Try;

namespace {

/// If a fault hits other queries, a sample query fails within this time, too.
constexpr milliseconds samples_follow_within = 35s;

QueryFault fault_of_samples(const Facts& facts, const FailedTries& failed, bool is_only_fault,
                            Epoch epoch) {
    const auto& last = *failed.last;
    const bool has_one_suspect =
        failed.suspects.size() == 1 && !failed.is_error_of_broker && is_only_fault;
    Path path{.source_reaches_others = failed.has_any_passed || has_one_suspect};
    // A hold may include the two queries that confirm a fault, but no time with another culprit.
    epoch = epoch & Epoch(facts.now - 25s);
    // After a wait for one busy server, Druid's timeout may name the next server.
    for (const auto& server : last.has_timed_out() ? last.servers : failed.suspects) {
        const auto& target = path.to_one_of.emplace_back(as_target(facts, server, failed));
        if (const auto* node = historical_called(facts.druid(), server))
            epoch = epoch & Epoch(node->was_busy_at);
        if (target.state == Target::State::unknown) epoch = epoch & Epoch(failed.timed_out_at);
    }
    std::ranges::partition(path.to_one_of,
                           [&](const Target& one) { return one.node == last.host; });
    return {failed, blame(path), epoch.proved_since(failed.since)};
}

Epoch since_restart_of(const DruidView& druid, const std::string& node) {
    if (const auto* one = druid.brokers.find(node)) return one->ready.timeline().since_restart();
    if (const auto* one = druid.routers.find(node)) return one->healthy.timeline().since_restart();
    const auto* balancer = druid.balancers.find(node);
    return balancer ? balancer->ready.timeline().since_restart() : Epoch();
}

/// A Broker refuses a query, or finds no segment, before it asks a data server.
bool may_be_of_data_server(const Try& failure) {
    return failure.outcome == Try::Outcome::fails || failure.has_timed_out();
}

FailedTries as_failed_tries(const Try& failure) {
    FailedTries failed{.since = failure.asked, .last = &failure};
    if (!failure.host.empty()) failed.suspects = {failure.host};
    return failed;
}

/// The samples that have failed for the same reason as this try, even if they work again by now.
/// A Router or a load balancer may have used any Broker.
std::vector<FailedTries> samples_that_explain(const DruidView& druid, const Try& failure) {
    if (!may_be_of_data_server(failure)) return {};
    const auto brokers = druid.brokers.find(failure.node)
                             ? std::vector{failure.node}
                             : QueryLog::names(druid, TriesOf::Kind::samples);
    for (const auto& broker : brokers) {
        auto tries = QueryLog::tries(druid, {TriesOf::Kind::samples, broker});
        while (!tries.empty() && !tries.back().has_failed()) tries = tries.first(tries.size() - 1);
        auto all = failed_tries(tries, QueryLog::longest_pause, failure.asked.mono);
        std::erase_if(all, [&](const FailedTries& failed) {
            const bool names_other = !failure.has_timed_out() && !failure.host.empty() &&
                                     std::ranges::count(failed.suspects, failure.host) == 0;
            return names_other ||
                   failed.last->answered.mono < failure.asked.mono - samples_follow_within;
        });
        if (!all.empty()) return all;
    }
    return {};
}

std::optional<QueryFault> fault_shown_by_samples(const Facts& facts, const Try& failure) {
    const auto all = samples_that_explain(facts.druid(), failure);
    for (const auto& failed : all) {
        if (is_outdated(facts, *failed.last)) continue;
        auto fault = fault_of_samples(facts, failed, all.size() == 1, {});
        if (failed.is_confirmed || fault.blamed.excuses_source()) return fault;
    }
    return {};
}

/// The last failed query of a data source at this node, if it was about at `time` or later.
const Try* failure_of_data_sources(const DruidView& druid, const std::string& node,
                                   Monotonic time) {
    constexpr milliseconds rounds_apart = 90s;
    const auto tries = QueryLog::tries(druid, {TriesOf::Kind::data_sources, node});
    return !tries.empty() && tries.back().answered.mono > time - rounds_apart ? &tries.back()
                                                                              : nullptr;
}

Spread spread_among_brokers(const Facts& facts, const Try& failure) {
    bool does_any_work = false;
    bool does_any_fail = false;
    for (const auto& broker : facts.druid().brokers) {
        const auto* queries = broker.data_queries.current(facts.now);
        if (broker.node == failure.node || !takes_sample_queries(broker, facts.now)) continue;
        const auto* its = failure_of_data_sources(facts.druid(), broker.node, failure.asked.mono);
        const bool fails = its && its->subject == failure.subject;
        does_any_fail |= fails;
        does_any_work |= !fails && queries;
    }
    if (!does_any_work) return Spread::everywhere;
    return does_any_fail ? Spread::uneven : Spread::only_here;
}

}  // namespace

std::vector<FailedTries> open_failures(const DruidView& druid, const Broker& broker) {
    auto all = failed_samples(druid, broker);
    if (druid.assumed_stopped.empty()) return all;
    std::erase_if(all, [&](const FailedTries& failed) {
        return std::ranges::all_of(failed.suspects, [&](const std::string& server) {
            return std::ranges::binary_search(druid.assumed_stopped,
                                              label_of_server(druid, server));
        });
    });
    return all;
}

std::vector<QueryFault> query_faults(const Facts& facts, const Broker& broker) {
    std::vector<QueryFault> faults;
    const auto all = open_failures(facts.druid(), broker);
    for (const auto& failed : all) {
        // A silence of the Broker ends no fault: the users' queries that hang may have used up its
        // threads.
        const auto epoch =
            broker.ready.timeline().since_restart() & since_suspects_changed(facts, failed);
        const bool is_current =
            epoch.contains(failed.last->asked.mono) &&
            facts.now - failed.last->answered.mono <= broker.sample_queries.stale_after();
        if (failed.is_confirmed && is_current && takes_sample_queries(broker, facts.now))
            faults.push_back(fault_of_samples(facts, failed, all.size() == 1, epoch));
    }
    return faults;
}

std::vector<QueryFault> query_faults(const Facts& facts) {
    std::vector<QueryFault> faults;
    if (!facts.druid().query_log) return faults;
    for (const auto& broker : facts.druid().brokers)
        std::ranges::move(query_faults(facts, broker), std::back_inserter(faults));
    return faults;
}

bool is_outdated(const Facts& facts, const Try& failure) {
    auto epoch = since_restart_of(facts.druid(), failure.node) &
                 since_suspects_changed(facts, as_failed_tries(failure));
    if (failure.host.empty()) {
        for (const auto& failed : samples_that_explain(facts.druid(), failure))
            epoch = epoch & since_suspects_changed(facts, failed);
    }
    return !epoch.contains(failure.asked.mono);
}

QueryFault fault_behind(const Facts& facts, const Try& failure, Spread spread, Monotonic since) {
    if (auto fault = fault_shown_by_samples(facts, failure)) return *std::move(fault);
    const bool is_of_server = may_be_of_data_server(failure);
    Path path;
    if (is_of_server) path.to_one_of = historicals_in_trouble(facts, failure);
    const auto is_named = [&](const Target& one) { return one.node == failure.host; };
    // A timeout may name a healthy server. If many are busy, none is the culprit.
    if (path.to_one_of.size() > 1 || (!failure.host.empty() && !failure.has_timed_out()))
        std::erase_if(path.to_one_of, std::not_fn(is_named));
    const bool may_samples_follow = is_of_server && facts.druid().has_sample_queries &&
                                    facts.now - since < samples_follow_within;
    if (!may_samples_follow) {
        // Only a Broker asks data servers. So an entry point has passed on an error that names one.
        const bool is_passed_on =
            !failure.host.empty() && !facts.druid().brokers.find(failure.node);
        path.fails_only_at_source = spread == Spread::only_here && !is_passed_on;
        path.is_wrong_at_all_sources =
            spread == Spread::everywhere && failure.outcome == Try::Outcome::wrong;
        if (!failure.host.empty() && !path.fails_only_at_source)
            path.to_one_of.push_back({failure.host, Target::State::named});
    }
    return {as_failed_tries(failure), blame(path), failure.asked};
}

std::optional<QueryFault> fault_of_data_sources(const Facts& facts, const std::string& node) {
    const auto& druid = facts.druid();
    auto tries = QueryLog::tries(druid, {TriesOf::Kind::data_sources, node});
    if (tries.empty()) return {};
    // A Router or a load balancer passes on what a Broker fails.
    if (const auto& own = tries.back(); !druid.brokers.find(node)) {
        const auto broker = std::ranges::find_if(druid.brokers, [&](const Broker& one) {
            const auto* its = failure_of_data_sources(druid, one.node, own.asked.mono);
            return its && its->subject == own.subject;
        });
        if (broker != druid.brokers.end())
            tries = QueryLog::tries(druid, {TriesOf::Kind::data_sources, broker->node});
    }
    return fault_behind(facts, tries.back(), spread_among_brokers(facts, tries.back()),
                        tries.front().asked.mono);
}

std::set<std::string> unusable_servers(const Facts& facts) {
    std::set<std::string> servers;
    for (const auto* node : facts.unannounced(Tier::historical)) {
        servers.insert(node->node);
        servers.insert(node->also.begin(), node->also.end());
    }
    for (const auto& node : facts.druid().historicals) {
        if (const auto* failed = failed_direct_query(node, facts.now))
            servers.insert(failed->servers.begin(), failed->servers.end());
    }
    for (const auto& fault : query_faults(facts)) {
        if (fault.blamed.excuses_source()) {
            servers.insert(fault.blamed.target.node);
        } else if (fault.blamed.culprit != Culprit::source) {
            servers.insert(fault.failed.suspects.begin(), fault.failed.suspects.end());
        }
    }
    return servers;
}

std::set<std::string> unusable_brokers(const Facts& facts) {
    std::set<std::string> brokers;
    for (const auto* broker : facts.unannounced(Tier::broker)) brokers.insert(broker->node);
    for (const auto& fault : query_faults(facts)) {
        if (!fault.blamed.excuses_source()) brokers.insert(fault.source());
    }
    return brokers;
}

}  // namespace druidwatch::analysis
