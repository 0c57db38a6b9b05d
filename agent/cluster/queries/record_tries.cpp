#include "cluster/queries/record_tries.hpp"

#include "cluster/named_queries/recent_rounds.hpp"
#include "cluster/queries/failed_tries.hpp"

namespace druidwatch::cluster {
namespace {

Try::Outcome outcome_of_try(DataQuery::Outcome outcome) {
    using enum Try::Outcome;
    switch (outcome) {
        case DataQuery::Outcome::answered:
            return answered;
        case DataQuery::Outcome::no_segments:
            return wrong;
        case DataQuery::Outcome::fails:
            return fails;
        case DataQuery::Outcome::times_out:
            return times_out;
        case DataQuery::Outcome::busy:
        case DataQuery::Outcome::not_allowed:
            return unusable;
    }
    std::unreachable();
}

Try::Outcome outcome_of_try(QueryTry::Outcome outcome) {
    using enum Try::Outcome;
    switch (outcome) {
        case QueryTry::Outcome::right:
            return answered;
        case QueryTry::Outcome::wrong:
            return wrong;
        case QueryTry::Outcome::fails:
            return fails;
        case QueryTry::Outcome::times_out:
            return times_out;
        case QueryTry::Outcome::refused:
            return refused;
        case QueryTry::Outcome::unusable:
            return unusable;
    }
    std::unreachable();
}

/// Leaves out the queries that the node has not run.
std::vector<Try> tries_in(const Observation<SampleRound>& seen, const std::string& node) {
    std::vector<Try> tries;
    if (!seen.answer) return tries;
    for (const auto& query : seen.answer->queries) {
        if (query.is_refused()) continue;
        tries.push_back({outcome_of_try(query.outcome), node, query.data_source, seen.asked,
                         seen.answered, query.error, query.host, query.servers, query.segment});
    }
    return tries;
}

/// After a reload, the probe knows only that a query hangs, and when it was sent. That is the last
/// try, or the query that was sent to confirm it. Returns that try; else nullptr.
const Try* hang_before(std::span<const Try> tries, const Observation<SampleRound>& seen) {
    if (seen.answer || seen.answer.error().reason != Reason::timed_out || tries.empty())
        return nullptr;
    const auto& last = tries.back();
    return last.has_timed_out() && seen.asked.mono >= last.asked.mono &&
                   seen.asked.mono <= last.answered.mono + 1s
               ? &last
               : nullptr;
}

bool record_through_broker(DruidView& druid, const TriesOf& of,
                           const ObservationHistory<SampleRound>& rounds,
                           const Observation<SampleRound>& seen) {
    auto tries = tries_in(seen, of.name);
    // A Broker answers a query of a replaced sample by itself, so that is no success.
    std::erase_if(tries, [](const Try& one) { return one.outcome == Try::Outcome::wrong; });
    if (const auto* last = hang_before(QueryLog::tries(druid, of), seen)) {
        tries = {*last};
        tries.front().asked = seen.asked;
        tries.front().answered = seen.answered;
    }
    return QueryLog::add(
        druid, {of, std::move(tries), seen.answered.mono, rounds.stale_after(), !rounds.newest()});
}

}  // namespace

bool record_samples(DruidView& druid, const Broker& broker, const Observation<SampleRound>& seen) {
    return record_through_broker(druid, {TriesOf::Kind::samples, broker.node},
                                 broker.sample_queries, seen);
}

void record_samples(DruidView& druid, const Historical& node,
                    const Observation<SampleRound>& seen) {
    const TriesOf of{TriesOf::Kind::historical, node.node};
    const auto& rounds = node.sample_queries;
    auto tries = tries_in(seen, node.node);
    // The list begins one round earlier, to show until when the Historical has read its segments.
    if (rounds.last_answer() && QueryLog::tries(druid, of).empty() &&
        std::ranges::any_of(tries, &Try::has_failed)) {
        const auto before = tries_in(*rounds.last_answer(), node.node);
        tries.insert(tries.begin(), before.begin(), before.end());
    }
    // The list must outlast those of the Brokers, whose failures it explains.
    QueryLog::add(druid, {of, std::move(tries), seen.answered.mono, 2 * rounds.stale_after(),
                          !rounds.newest()});
}

void record_large_samples(DruidView& druid, const Broker& broker,
                          const Observation<SampleRound>& seen) {
    record_through_broker(druid, {TriesOf::Kind::large_samples, broker.node}, broker.large_samples,
                          seen);
}

void record_segments(DruidView& druid, const Broker& broker, const Observation<SampleRound>& seen) {
    for (auto& one : tries_in(seen, broker.node)) {
        if (one.segment.empty() || one.has_timed_out()) continue;
        // A segment that answers, or that is gone, has no past.
        QueryLog::Round round{.of = {TriesOf::Kind::segment, one.segment},
                              .at = seen.answered.mono,
                              .calm_after = QueryLog::longest_pause,
                              .is_first = one.outcome != Try::Outcome::fails};
        if (!round.is_first) round.tries = {std::move(one)};
        QueryLog::add(druid, std::move(round));
    }
}

void record_data_sources(DruidView& druid, const std::string& node,
                         const Observation<DataQueries>& seen) {
    std::vector<Try> failures;
    const auto add = [&](const std::string& data_source, const DataQuery& query) {
        if (query.outcome != DataQuery::Outcome::answered && !query.is_refused())
            failures.push_back({outcome_of_try(query.outcome), node, data_source, seen.asked,
                                seen.answered, describe(query), query.host});
    };
    if (seen.answer) {
        for (const auto& [name, query] : seen.answer->by_data_source) add(name, query);
    } else if (const auto query = query_without_response(seen.answer.error());
               query && !druid.data_sources.empty()) {
        add(druid.data_sources.front(), *query);
    }
    // An error tells more than a timeout, and a Broker may lack segments on purpose.
    const auto clearest = std::ranges::min_element(failures, {}, [](const Try& one) {
        return std::pair(one.outcome == Try::Outcome::wrong, one.has_timed_out());
    });
    if (failures.size() > 1) failures = {*clearest};
    constexpr milliseconds calm_after = 3min;
    QueryLog::add(
        druid,
        {{TriesOf::Kind::data_sources, node}, std::move(failures), seen.answered.mono, calm_after});
}

std::optional<DataQuery> query_without_response(const Failure& failure) {
    switch (probe_status_of(failure.reason)) {
        case ProbeStatus::no_response:
            return DataQuery{DataQuery::Outcome::times_out, "no answer in time"};
        case ProbeStatus::rejected:
            return DataQuery{DataQuery::Outcome::fails, failure.answer};
        case ProbeStatus::not_allowed:
            return DataQuery{DataQuery::Outcome::not_allowed, failure.answer};
        default:
            return {};
    }
}

void record_round(DruidView& druid, NamedQuery& query, const Observation<QueryRound>& seen) {
    const auto calm_after = std::max<milliseconds>(RecentRounds::most * query.settings->interval,
                                                   query.rounds.stale_after());
    QueryLog::Round round{.of = {TriesOf::Kind::named_query, query.node},
                          .at = seen.answered.mono,
                          .calm_after = calm_after,
                          .is_first = !query.rounds.newest()};
    query.record(seen);
    if (!seen.answer) return;
    for (const auto& one : seen.answer->tries) {
        if (query.counts(one.group))
            round.tries.push_back({outcome_of_try(one.outcome), one.node, query.node, seen.asked,
                                   seen.answered, one.error, one.host});
    }
    QueryLog::add(druid, std::move(round));
}

void record_failure_of_select_one(DruidView& druid, const Broker& broker,
                                  const Observation<QueryResult>& seen) {
    if (std::ranges::none_of(failed_samples(druid, broker), &FailedTries::is_error_of_broker))
        return;
    QueryLog::add(druid,
                  {{TriesOf::Kind::samples, broker.node},
                   {{Try::Outcome::fails_without_data, broker.node, {}, seen.asked, seen.answered}},
                   seen.answered.mono,
                   broker.sample_queries.stale_after()});
}

}  // namespace druidwatch::cluster
