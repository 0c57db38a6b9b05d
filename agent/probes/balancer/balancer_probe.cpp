#include "probes/balancer/balancer_probe.hpp"

#include "probes/balancer/answered_by.hpp"
#include "probes/druid/answers.hpp"
#include "probes/druid/properties.hpp"

namespace druidwatch::probes::balancer {

using cluster::Trigger;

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

BalancerProbe::BalancerProbe(ProbeContext context, HttpTarget http, Paces paces, Sinks sinks,
                             std::shared_ptr<druid::SqlEngine> engine)
    : Probe(std::move(context), "balancer", http.node()),
      http_(std::move(http)),
      scheme_(loop()),
      engine_(std::move(engine)),
      queries_(loop(), http_.client),
      sinks_(std::move(sinks)),
      readiness_(ask_every(paces.readiness, "readiness",
                           [this](Round& round) { return ask_readiness(round); })) {
    ask_every(paces.answerer, "answered_by", [this](Round& round) { return ask_answerer(round); });
    ask_every(paces.query, "select_one", [this](Round& round) { return ask_query(round); });
}

void BalancerProbe::ask_now(Trigger trigger) { readiness_.ask_now(trigger); }

net::Task<void> BalancerProbe::ask_readiness(Round& round) {
    auto request = http_.get(druid::readiness_path, timeout());
    request.new_connection = true;
    auto went = co_await exchange(loop(), http_.client, std::move(request));
    co_await scheme_.explain(http_.url, went);
    has_routers_ = went.response && went.response->status == not_found;
    if (has_routers_) {
        co_await ask_routers(round);
        co_return;
    }
    report("readiness", round, observe(std::move(went), druid::parse_readiness), sinks_.ready);
}

net::Task<cluster::Observation<cluster::QueryResult>> BalancerProbe::select_one() {
    auto request = engine_->request(http_, druid::select_one_query, timeout());
    request.new_connection = true;
    co_return observe(co_await queries_.ask(std::move(request)), druid::parse_select_one);
}

net::Task<void> BalancerProbe::ask_query(Round& round) {
    if (!has_routers_) report("select_one", round, co_await select_one(), sinks_.query);
}

net::Task<void> BalancerProbe::ask_routers(Round& round) {
    const bool is_sent = queries_.may_send();
    const auto query = co_await select_one();
    const bool could_listen =
        query.answer ||
        !loop().may_have_missed(query.answer.error(), query.asked.mono, query.answered.mono);
    report("select_one", round, query, sinks_.query);
    const bool is_without_sql = query.answer && *query.answer != cluster::QueryResult::answered;
    if (is_sent && could_listen && !is_without_sql) {
        report("readiness", round, as_readiness(query), sinks_.ready);
    } else {
        co_await ask_health(round);
    }
}

/// The health also tells a Druid without SQL from a web server that answers 404 to everything.
net::Task<void> BalancerProbe::ask_health(Round& round) {
    auto request = http_.get(druid::health_path, timeout());
    request.new_connection = true;
    auto went = co_await exchange(loop(), http_.client, std::move(request));
    report("readiness", round, observe(std::move(went), druid::parse_health), sinks_.ready);
}

net::Task<void> BalancerProbe::ask_answerer(Round& round) {
    auto request = http_.get(druid::properties_path, timeout());
    request.new_connection = true;
    request.max_body = druid::properties_limit;
    auto went = co_await exchange(loop(), http_.client, std::move(request));
    report("answered_by", round, observe(std::move(went), parse_answered_by), sinks_.answered_by);
}

}  // namespace druidwatch::probes::balancer
