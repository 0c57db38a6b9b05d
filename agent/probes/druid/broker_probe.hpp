#pragma once

#include "cluster/druid_view.hpp"
#include "probes/druid/sql.hpp"
#include "probes/druid/url_scheme.hpp"
#include "probes/http_exchange.hpp"
#include "probes/probe.hpp"
#include "probes/slow_gate.hpp"

namespace druidwatch::probes::druid {

/// Asks a Broker whether it is ready, and whether it answers a query. A Broker does both without
/// ZooKeeper, so both may be asked often. Also asks which servers the Broker sees, which is a slow
/// question, and for its properties.
class BrokerProbe final : public Probe {
  public:
    struct Paces {
        config::Pace readiness;
        config::Pace query;
        config::Pace servers;
        config::Pace properties;
    };

    struct Sinks {
        Sink<bool> ready;
        Sink<cluster::QueryResult> query;
        Sink<cluster::ServersSeen> servers;
        Sink<cluster::BrokerSettings> settings;
    };

    /// `slow` is the client for slow questions. `quorum` says whether ZooKeeper has a quorum.
    BrokerProbe(ProbeContext context, HttpTarget http, net::HttpClient& slow, Paces paces,
                std::function<bool()> quorum, Sinks sinks,
                std::shared_ptr<SqlEngine> engine = std::make_shared<SqlEngine>());

    /// Asks for readiness at once.
    void ask_now(cluster::Trigger trigger = cluster::Trigger::poll);

  private:
    net::Task<void> ask_readiness(Round& round);
    net::Task<void> ask_query(Round& round);
    net::Task<void> ask_servers(Round& round);
    net::Task<void> ask_properties(Round& round);
    void on_start() override;
    void on_stop() override;

    HttpTarget http_;
    UrlScheme scheme_;
    SlowGate slow_;
    std::shared_ptr<SqlEngine> engine_;
    QueryGate queries_;
    Sinks sinks_;
    Poller& readiness_;
    Poller& servers_;
};

}  // namespace druidwatch::probes::druid
