#include "probes/druid/balancer_probe.hpp"

namespace druidwatch::probes::druid {

namespace {

constexpr int not_found = 404;

/// Whether the query came through to a Broker. One that is busy denies it with 429.
cluster::Observation<bool> as_readiness(const cluster::Observation<cluster::QueryResult>& query) {
    cluster::Observation<bool> ready{
        .asked = query.asked, .answered = query.answered, .answer = true};
    if (!query.answer && query.answer.error().reason != Reason::exhausted) {
        auto failure = query.answer.error();
        // A Router has just answered, so the balancer is not silent: the query hangs behind it.
        if (failure.reason == Reason::timed_out) failure.reason = Reason::unavailable;
        ready.answer = std::unexpected(std::move(failure));
    }
    return ready;
}

}  // namespace

BalancerProbe::BalancerProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                             const cluster::Balancer& node)
    : QueryProbe(std::move(context), std::move(dependencies), node, checks::balancer_data_sources,
                 checks::balancer_storage) {
    poll(checks::balancer_readiness, [this](Round& round) { return ask_readiness(round); });
    poll(checks::balancer_query, [this](Round& round) { return ask_query(round); });
}

net::Task<void> BalancerProbe::ask_query(Round& round) {
    if (has_routers_) co_return;
    co_await query_through(checks::balancer_query, round);
    // A balancer takes its Brokers in turn. If two agents are its only clients, each `answered_by`
    // may reach the same Broker. Two in a row reach two Brokers.
    if (round.began < next_pair_at_) co_return;
    next_pair_at_ = round.began + pairs_apart;
    co_await run(checks::answered_by, round);
    co_await run(checks::answered_by, round);
}

net::Task<void> BalancerProbe::ask_readiness(Round& round) {
    const auto& check = checks::balancer_readiness;
    auto seen = *co_await ask(check);
    has_routers_ = !seen.answer && seen.answer.error().http_status == not_found;
    if (has_routers_) co_return co_await ask_routers(round);
    report(check, round, std::move(seen));
}

net::Task<void> BalancerProbe::ask_routers(Round& round) {
    const auto& readiness = checks::balancer_readiness;
    const bool is_sent = !gate().are_queries_held_back();
    const auto query = co_await query_through(checks::balancer_query, round);
    const bool is_without_sql = query.answer && *query.answer != cluster::QueryResult::answered;
    if (is_sent && !round.missed && !is_without_sql)
        co_return report(readiness, round, as_readiness(query));
    // The health also tells a Druid without SQL from a web server that answers 404 to everything.
    auto health = *co_await send(cluster::liveness_request(cluster::health_path), timeout());
    report(readiness, round, observe(std::move(health), cluster::parse_health));
}

}  // namespace druidwatch::probes::druid
