#pragma once

#include "cluster/druid_view.hpp"
#include "probes/druid/sql.hpp"
#include "probes/druid/url_scheme.hpp"
#include "probes/http_exchange.hpp"
#include "probes/probe.hpp"

namespace druidwatch::probes::balancer {

/// Asks through the balancer, on a new connection each time: a kept connection would only show
/// where the balancer led it before. It asks for a Broker's readiness, sends a query, and asks
/// which Broker answers. Routers have no readiness. If they are behind the balancer, a query takes
/// its place, or their health if no query can be sent.
class BalancerProbe final : public Probe {
  public:
    struct Paces {
        config::Pace readiness;
        config::Pace answerer;
        config::Pace query;
    };

    struct Sinks {
        Sink<bool> ready;
        Sink<cluster::AnsweredBy> answered_by;
        Sink<cluster::QueryResult> query{};
    };

    BalancerProbe(ProbeContext context, HttpTarget http, Paces paces, Sinks sinks,
                  std::shared_ptr<druid::SqlEngine> engine = std::make_shared<druid::SqlEngine>());

    /// Asks for readiness at once.
    void ask_now(cluster::Trigger trigger = cluster::Trigger::poll);

  private:
    net::Task<void> ask_readiness(Round& round);
    net::Task<void> ask_routers(Round& round);
    net::Task<void> ask_query(Round& round);
    net::Task<cluster::Observation<cluster::QueryResult>> select_one();
    net::Task<void> ask_health(Round& round);
    net::Task<void> ask_answerer(Round& round);

    HttpTarget http_;
    druid::UrlScheme scheme_;
    std::shared_ptr<druid::SqlEngine> engine_;
    druid::QueryGate queries_;
    Sinks sinks_;
    bool has_routers_ = false;  ///< behind it, by its last answer
    Poller& readiness_;
};

}  // namespace druidwatch::probes::balancer
