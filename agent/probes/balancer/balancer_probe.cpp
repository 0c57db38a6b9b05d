#include "probes/balancer/balancer_probe.hpp"

#include "probes/balancer/answered_by.hpp"
#include "probes/druid/answers.hpp"
#include "probes/druid/properties.hpp"

namespace druidwatch::probes::balancer {

using cluster::Trigger;

namespace {

constexpr int not_found = 404;
constexpr int too_many_requests = 429;

/// Whether the query came through to a Broker. One that is busy denies it with 429.
Result<bool> parse_forwarded_query(int status, std::string_view body) {
    if (status == too_many_requests) return true;
    return druid::parse_select_one(status, body);
}

}  // namespace

BalancerProbe::BalancerProbe(ProbeContext context, HttpTarget http, Paces paces, Sinks sinks)
    : Probe(std::move(context), "balancer", http.node()),
      http_(std::move(http)),
      scheme_(loop()),
      sinks_(std::move(sinks)),
      readiness_(ask_every(paces.readiness, "readiness",
                           [this](Round& round) { return ask_readiness(round); })) {
    ask_every(paces.answerer, "answered_by", [this](Round& round) { return ask_answerer(round); });
}

void BalancerProbe::ask_now(Trigger trigger) { readiness_.ask_now(trigger); }

net::Task<void> BalancerProbe::ask_readiness(Round& round) {
    auto request = http_.get(druid::readiness_path, timeout());
    request.new_connection = true;
    auto went = co_await exchange(loop(), http_.client, std::move(request));
    co_await scheme_.explain(http_.url, went);
    if (went.response && went.response->status == not_found) {
        co_await ask_select_one(round);
        co_return;
    }
    report("readiness", round, observe(std::move(went), druid::parse_readiness), sinks_.ready);
}

/// A Router does not tell a Broker's readiness, but it forwards queries.
net::Task<void> BalancerProbe::ask_select_one(Round& round) {
    auto request = http_.post_json(druid::sql_path, druid::select_one_body, timeout());
    request.new_connection = true;
    auto went = co_await exchange(loop(), http_.client, std::move(request));
    if (went.response && druid::is_without_sql(went.response->status)) {
        co_await ask_health(round);
        co_return;
    }
    report("readiness", round, observe(std::move(went), parse_forwarded_query), sinks_.ready);
}

/// The query got 404 or 405. Either SQL is switched off, or this is a web server that is not Druid
/// and answers 404 to everything. The health tells which.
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
