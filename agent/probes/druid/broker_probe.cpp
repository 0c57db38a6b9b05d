#include "probes/druid/broker_probe.hpp"

#include "probes/druid/answers.hpp"
#include "probes/druid/properties.hpp"

namespace druidwatch::probes::druid {

using cluster::Trigger;

BrokerProbe::BrokerProbe(ProbeContext context, HttpTarget http, net::HttpClient& slow, Paces paces,
                         std::function<bool()> quorum, Sinks sinks,
                         std::shared_ptr<SqlEngine> engine)
    : Probe(std::move(context), "broker", http.node()),
      http_(std::move(http)),
      scheme_(loop()),
      slow_(loop(), slow, paces.servers.interval, std::move(quorum),
            [this] { servers_.ask_now(); }),
      engine_(std::move(engine)),
      queries_(loop(), http_.client),
      sinks_(std::move(sinks)),
      readiness_(ask_every(paces.readiness, "readiness",
                           [this](Round& round) { return ask_readiness(round); })),
      servers_(ask_every(paces.servers, "sys_servers",
                         [this](Round& round) { return ask_servers(round); })) {
    ask_every(paces.query, "select_one", [this](Round& round) { return ask_query(round); });
    ask_every(paces.properties, "properties",
              [this](Round& round) { return ask_properties(round); });
}

void BrokerProbe::ask_now(Trigger trigger) { readiness_.ask_now(trigger); }

void BrokerProbe::on_start() {
    http_.watch_connection([this] { ask_now(Trigger::connection_closed); });
}

void BrokerProbe::on_stop() {
    http_.unwatch_connection();
    slow_.close_connections(http_.url);
}

net::Task<void> BrokerProbe::ask_readiness(Round& round) {
    auto went = co_await exchange(loop(), http_.client, http_.get(readiness_path, timeout()));
    co_await scheme_.explain(http_.url, went);
    if (went.response) slow_.node_answered();
    queries_.note_liveness(went.response.has_value());
    report("readiness", round, observe(std::move(went), parse_readiness), sinks_.ready);
}

net::Task<void> BrokerProbe::ask_query(Round& round) {
    auto went = co_await queries_.ask(engine_->request(http_, select_one_query, timeout()));
    report("select_one", round, observe(std::move(went), parse_select_one), sinks_.query);
}

net::Task<void> BrokerProbe::ask_servers(Round& round) {
    auto went = co_await engine_->ask_system_table(slow_, http_, sys_servers_query, timeout());
    if (!went) co_return;
    report("sys_servers", round, observe(std::move(*went), parse_sys_servers), sinks_.servers);
}

net::Task<void> BrokerProbe::ask_properties(Round& round) {
    auto request = http_.get(properties_path, timeout());
    request.max_body = properties_limit;
    auto went = co_await exchange(loop(), http_.client, std::move(request));
    report("properties", round, observe(std::move(went), parse_broker_settings), sinks_.settings);
}

}  // namespace druidwatch::probes::druid
