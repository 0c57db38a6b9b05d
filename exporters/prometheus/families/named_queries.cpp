#include "cluster/named_queries/recent_rounds.hpp"
#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {

namespace {

/// Calls `value(recent, round)` with the last round of each query, while that round counts.
auto of_last_round(auto value) {
    return each_cluster([value](const ClusterScrape& cluster, Samples& samples) {
        if (!cluster.view().druid) return;
        for (const auto& query : cluster.view().druid->named_queries) {
            const auto* round = query.rounds.current(cluster.now);
            const cluster::RecentRounds recent(*cluster.view().druid, query);
            if (round && !round->tries.empty() && recent.is_current(cluster.now))
                samples.add({cluster.name(), query.node}, value(recent, *round));
        }
    });
}

}  // namespace

Subject named_query_metrics() {
    using cluster::QueryRound;
    using cluster::RecentRounds;
    const LabelNames of_query{"druid_cluster", "query"};
    constexpr std::string_view not_sent = "while no Broker gets the query";
    return {
        .title = "Named queries",
        .families =
            {
                {.name = "druid_ha_named_query_success",
                 .unit = "0 or 1",
                 .labels = of_query,
                 .help = "1 if each Broker of the last round gave the expected answer, else 0.",
                 .absent = not_sent,
                 .sample = of_last_round([](const RecentRounds& recent, const QueryRound&) {
                     return recent.all().front().fails() ? 0.0 : 1.0;
                 })},
                {.name = "druid_ha_named_query_duration_seconds",
                 .unit = "seconds",
                 .labels = of_query,
                 .help = "How long the last Broker took for the query.",
                 .absent = not_sent,
                 .sample = of_last_round([](const RecentRounds&, const QueryRound& round) {
                     return std::chrono::duration<double>(round.tries.back().took).count();
                 })},
                {.name = "druid_ha_named_query_value",
                 .unit = "any",
                 .labels = of_query,
                 .help = "The first column of the first row of the last answer; 1 for true, 0 for "
                         "false.",
                 .absent =
                     "after an error, and if that column is neither a number nor a truth value",
                 .sample = of_last_round([](const RecentRounds&, const QueryRound& round) {
                     return round.tries.back().value;
                 })},
            },
    };
}

}  // namespace druidwatch::exporters
