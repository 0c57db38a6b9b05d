#pragma once

#include "cluster/druid_view.hpp"
#include "cluster/zookeeper_answers.hpp"
#include "probes/druid/sql.hpp"
#include "probes/druid/url_scheme.hpp"
#include "probes/http_exchange.hpp"
#include "probes/probe.hpp"
#include "probes/slow_gate.hpp"

namespace druidwatch::probes::druid {

/// Asks a Router whether it runs, which Brokers it knows, and whether it forwards queries to a
/// Broker and requests to the leader of each role.
class RouterProbe final : public Probe {
  public:
    struct Paces {
        config::Pace health;
        config::Pace routed;
        config::Pace query;
    };
    struct Sinks {
        Sink<bool> healthy;
        std::array<Sink<bool>, 2> routed_leader;  ///< by Role
        Sink<cluster::QueryResult> query{};
        Sink<cluster::RouterBrokers> brokers{};
        Sink<cluster::Announcements> cluster{};
    };

    /// `slow` is the client for slow questions. `quorum` says whether ZooKeeper has a quorum.
    RouterProbe(ProbeContext context, HttpTarget http, net::HttpClient& slow, Paces paces,
                std::function<bool()> quorum, Sinks sinks,
                std::shared_ptr<SqlEngine> engine = std::make_shared<SqlEngine>());

    /// Also asks through the Router for the masters and Brokers, as long as `is_wanted` says so.
    void list_processes_while(std::function<bool()> is_wanted) {
        is_list_wanted_ = std::move(is_wanted);
    }

    /// Asks for its health at once.
    void ask_now(cluster::Trigger trigger = cluster::Trigger::poll);

  private:
    net::Task<void> ask_health(Round& round);
    net::Task<void> ask_brokers(Round& round);
    net::Task<void> ask_query(Round& round);
    net::Task<void> ask_processes(Round& round);
    /// Asks for one role after the other, because only one slow question may run at a time.
    net::Task<void> ask_routed_leaders(Round& round);
    net::Task<void> ask_routed_leader(cluster::Role role, Round& round);
    void on_start() override;
    void on_stop() override;

    HttpTarget http_;
    UrlScheme scheme_;
    SlowGate slow_;
    std::shared_ptr<SqlEngine> engine_;
    QueryGate queries_;
    std::array<cluster::Role, 2> roles_ = cluster::both_roles;
    Sinks sinks_;
    std::function<bool()> is_list_wanted_;
    bool reaches_coordinator_ = false;
    bool has_management_proxy_ = true;
    bool was_asked_for_brokers_ = false;
    Poller& health_;
    Poller& routed_;
};

}  // namespace druidwatch::probes::druid
