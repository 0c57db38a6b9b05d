#include "analysis/queries/named_queries.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "cluster/named_queries/recent_rounds.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::NamedQuery;
using cluster::RecentRounds;
using cluster::Try;
using Round = RecentRounds::Round;
using QueryRounds = std::vector<Round>;

/// Whether this node has failed in each of these rounds that has failed, while another node was
/// right. If a data server fails now and then, the unlucky Broker changes.
bool is_always_unlucky(const std::string& node, std::span<const Round> rounds) {
    return std::ranges::all_of(rounds, [&](const auto& round) {
        return !round.fails() ||
               (round.has_right_answer && std::ranges::count(round.failures, node, &Try::node) > 0);
    });
}

/// Whether one Broker explains the last four failed rounds. Then the right answers of the other
/// Brokers are no luck.
bool fails_at_one_broker(std::span<const Round> rounds) {
    const std::span last{std::ranges::find_if(rounds, &Round::fails), rounds.end()};
    return !last.empty() &&
           is_always_unlucky(last.front().failures.front()->node, last | std::views::take(4));
}

/// Leaves out the failures that prove nothing any more, and the rounds that have no other tries.
QueryRounds without_outdated(QueryRounds rounds, const Facts& facts) {
    for (auto& round : rounds)
        std::erase_if(round.failures, [&](const Try* one) { return is_outdated(facts, *one); });
    std::erase_if(rounds, [](const Round& one) { return !one.fails() && !one.has_right_answer; });
    return rounds;
}

/// Whether a right answer may only be luck. The crash of a data server fails about two rounds, so
/// two crashes within minutes are no such pattern. Nor is one outage in which all tries have
/// failed.
bool comes_and_goes(const RecentRounds& recent, const QueryRounds& rounds) {
    int beginnings = 0;
    int failed = 0;
    bool has_lucky_try = false;  // after the first failure, which may have come between two tries
    bool was_failing = false;
    for (const auto& round : rounds | std::views::reverse) {
        const bool fails = round.fails() && !recent.is_mistake(round);
        if (!std::exchange(was_failing, fails) && fails) ++beginnings;
        if (fails && failed++ > 0) has_lucky_try |= round.has_right_answer;
    }
    const bool is_uneven = beginnings > 1 || (has_lucky_try && !fails_at_one_broker(rounds));
    return (beginnings >= 3 || (failed >= 5 && is_uneven)) && recent.has_failed_lately();
}

/// Whether all Brokers have failed in most rounds since the first failure, or in the last three.
bool fails_mostly(const QueryRounds& rounds) {
    constexpr auto fails_everywhere = &Round::fails_everywhere;
    auto since_first =
        rounds | std::views::reverse | std::views::drop_while(std::not_fn(&Round::fails));
    return 2 * std::ranges::count_if(since_first, fails_everywhere) >
               std::ranges::distance(since_first) ||
           std::ranges::all_of(rounds | std::views::take(3), fails_everywhere);
}

/// The data server that most errors name; else empty. A single timeout may name a healthy one.
std::string most_named_server(const QueryRounds& rounds) {
    std::map<std::string, int> times;
    for (const auto& round : rounds | std::views::take(RecentRounds::calm_after)) {
        for (const auto* one : round.failures) ++times[one->host];
    }
    const auto most = std::ranges::max_element(
        times, {}, [](const auto& one) { return std::pair(one.second, !one.first.empty()); });
    return most == times.end() ? "" : most->first;
}

/// Finds the fault behind the last round that has failed.
QueryFault fault_of_round(const Round& round, const QueryRounds& rounds, const Facts& facts) {
    const auto last = std::span(rounds) | std::views::take(RecentRounds::calm_after);
    const auto& first = *round.failures.front();
    const auto is_alike = [&](const Try* one) { return one->outcome == first.outcome; };
    auto spread = Spread::uneven;
    if (round.has_right_answer && is_always_unlucky(first.node, last)) spread = Spread::only_here;
    if (!round.has_right_answer && std::ranges::all_of(round.failures, is_alike))
        spread = Spread::everywhere;
    const auto naming = std::ranges::find(round.failures, most_named_server(rounds), &Try::host);
    const bool is_typical = naming != round.failures.end() && spread != Spread::only_here;
    const auto oldest = std::ranges::find_if(rounds | std::views::reverse, &Round::fails);
    return fault_behind(facts, is_typical ? **naming : first, spread, oldest->at.mono);
}

/// The end of the sentence "The query NAME ...", and the sentences about its culprit.
std::string describe_failure(const Round& round, const QueryCulprits& culprits) {
    std::vector<std::string> nodes;
    nodes.reserve(round.failures.size());
    for (const auto* one : round.failures) nodes.push_back(one->node);
    const auto& error = round.failures.front()->error;
    if (culprits.kind == "data")
        return fmt::format("finds that the data is not as expected: {} at {}.", error,
                           enumerate(nodes));
    return fmt::format(
        "{} at {}{}: {}.{}",
        std::ranges::all_of(round.failures, &Try::has_timed_out) ? "times out" : "fails",
        enumerate(nodes), round.has_right_answer ? ", and works at other Brokers" : "", error,
        culprits.sentences);
}

}  // namespace

std::string_view name_of(QueryState state) { return boost::describe::enum_to_string(state, ""); }

QueryStatus status_of(const NamedQuery& query, const Facts& facts) {
    const RecentRounds recent(facts.druid(), query);
    const auto rounds = without_outdated(recent.all(), facts);
    if (!recent.is_current(facts.now) || rounds.empty() ||
        rounds.front().at.mono != recent.all().front().at.mono)
        return {.text = fmt::format("No Broker has answered the query {} lately.", query.node)};
    const bool is_series = !recent.is_mistake(rounds.front()) && comes_and_goes(recent, rounds);
    if (!rounds.front().fails() && !is_series) return {QueryState::works};

    const auto& failed = *std::ranges::find_if(rounds, &Round::fails);
    QueryStatus status{.last_failure = failed.at.mono};
    for (const auto* one : failed.failures)
        status.evidence.push_back({one->node, one->error, failed.at.wall});
    if (recent.is_mistake(failed)) {
        status.state = QueryState::mistake;
        status.text = fmt::format(
            "The query {} checks nothing, probably for a mistake in the configuration: {}.",
            query.node, failed.failures.front()->error);
        return status;
    }
    const bool is_total = is_series ? fails_mostly(rounds) : failed.fails_everywhere();
    status.state = is_total ? QueryState::fails : QueryState::fails_in_part;
    if (is_total && &failed != &rounds.front()) {
        status.series = {failed.at.mono, failed.at.mono};
        if (&failed - rounds.data() > 2) status.series->recovering_since = failed.at.wall;
    }
    status.culprits = culprits_of(facts.druid(), std::array{fault_of_round(failed, rounds, facts)});
    status.text =
        fmt::format("The query {} {}", query.node, describe_failure(failed, status.culprits));
    if (is_series)
        status.text += fmt::format(" It has failed in {} of the last {} rounds.",
                                   std::ranges::count_if(rounds, &Round::fails), rounds.size());
    if (!query.answered)
        status.text += " Druid has never answered it, so the query itself may be wrong.";
    return status;
}

}  // namespace druidwatch::analysis
