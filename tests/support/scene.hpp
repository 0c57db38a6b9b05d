#pragma once

#include <string>

#include "analysis/facts.hpp"
#include "cluster/cluster_view.hpp"
#include "cluster/discovery/own_names.hpp"
#include "config/config.hpp"

namespace druidwatch::test {

/// Fills the view of a small cluster with answers, at times that the test sets. So a test can judge
/// any situation without servers and without waiting. Each answer takes 1 ms, unless `took` says
/// otherwise. The nodes have short names: zk1 to zk3, pg1, pg2, m1, m2, b1, b2, lb and r1.
class Scene {
  public:
    Scene();

    /// Sets the time, counted from the start. All further answers come at this time.
    Scene& at(milliseconds since_start);
    /// Sets how long each further answer takes.
    Scene& took(milliseconds so_long);
    Monotonic now() const { return now_.mono; }
    Instant instant() const { return now_; }
    const cluster::ClusterView& view() const { return view_; }
    cluster::ClusterView& view() { return view_; }
    analysis::Facts facts() const { return {view_, now()}; }

    /// Gives every answer of a healthy cluster: zk1 leads the ensemble, pg1 is the primary, and m1
    /// leads in both roles.
    Scene& all_is_well();
    /// Repeats the newest answer to every check at the current time: time passes, nothing
    /// changes.
    Scene& again();

    Scene& grants_session(const std::string& member);
    Scene& fails_session(const std::string& member, Reason reason);
    Scene& says_imok(const std::string& member);
    Scene& fails_ruok(const std::string& member, Reason reason);
    Scene& says_state(const std::string& member, cluster::ServerState state);
    Scene& fails_state(const std::string& member, Reason reason);
    Scene& says_membership(const std::string& member, cluster::Membership membership);
    Scene& says_config(cluster::Membership membership);
    Scene& says_zxid(const std::string& member, std::uint64_t zxid);
    Scene& shows_latch(cluster::Role role, std::vector<std::string> masters);
    Scene& hides_latches(Reason reason = Reason::timed_out);
    Scene& announces(std::vector<std::string> nodes);

    Scene& is_primary(const std::string& node, cluster::LogPosition position = 0x3000000,
                      int timeline = 1);
    Scene& is_standby(const std::string& node, cluster::LogPosition replayed = 0x3000000,
                      const std::string& receiver = "streaming", int timeline = 1);
    Scene& says_database(const std::string& node, cluster::DatabaseState state);
    Scene& fails_database(const std::string& node, Reason reason);
    Scene& endpoint_leads_to(const std::string& node);
    Scene& fails_endpoint(Reason reason);

    Scene& leads(const std::string& master, cluster::Role role = cluster::Role::coordinator);
    Scene& denies(const std::string& master, cluster::Role role = cluster::Role::coordinator);
    Scene& leads_both(const std::string& master);
    Scene& denies_both(const std::string& master);
    Scene& fails_master(const std::string& master, Reason reason);
    Scene& names_leader(const std::string& master, const std::string& leader,
                        cluster::Role role = cluster::Role::coordinator);
    Scene& names_leader_at(const std::string& master, std::string url,
                           cluster::Role role = cluster::Role::coordinator);

    Scene& broker_serves(const std::string& broker);
    Scene& broker_not_ready(const std::string& broker);
    Scene& fails_broker(const std::string& broker, Reason reason);
    Scene& fails_query(const std::string& broker, Reason reason);
    /// The master answers as a leader of both roles that does its work, and its duties have run.
    Scene& works(const std::string& master);
    Scene& redirects(const std::string& master, const std::string& leader);
    Scene& answers_as_leader(const std::string& master, cluster::Role role,
                             cluster::LeaderRequest request);
    Scene& fails_work(const std::string& master, cluster::Role role, Reason reason);
    Scene& tells(const std::string& master, cluster::DruidProperties properties);
    /// The properties of every master of the small cluster.
    static cluster::DruidProperties properties();
    /// Every Broker and the leading Coordinator list these Historicals. The cluster has no
    /// segments.
    Scene& sees_servers(std::vector<std::string> historicals);
    Scene& answers_through_balancer(const std::string& broker);
    // A query through "lb" or a Router.
    Scene& passes_query(const std::string& name);
    Scene& fails_query_through(const std::string& name, Reason reason);
    Scene& router_knows(const std::string& router,
                        std::vector<cluster::RouterBrokers::Service> services);
    /// A master or Broker accepts a connection, and does not answer.
    Scene& hangs(const std::string& name);
    Scene& checks_router(const std::string& router);
    Scene& fails_router(const std::string& router, Reason reason);
    Scene& fails_route(const std::string& router, cluster::Role role, Reason reason);
    Scene& passes_balancer();
    Scene& fails_balancer(Reason reason);
    Scene& routes_to_leader(const std::string& router, cluster::Role role, bool leads);

    cluster::Master& master(const std::string& name);
    cluster::Broker& broker(const std::string& name);
    cluster::Router& router(const std::string& name);

    /// True: servers with the same number share a host, as in many small clusters. "zk1" and "m1"
    /// are then node1:2181 and node1:8081. Set it before anything is named.
    static inline bool has_shared_hosts = false;
    static std::string host(const std::string& name);
    /// The host:port of a node, by its short name.
    static std::string node(const std::string& name);
    static std::string url(const std::string& name);
    static int port_of(const std::string& name);

    // An observation that was answered at the current time.
    template <class T>
    cluster::Observation<T> answer(T value) const;
    template <class T>
    cluster::Observation<T> failure(const std::string& name, Reason reason) const;

  private:
    std::size_t index_of(const std::string& member) const;
    cluster::ZooKeeperMember& member(const std::string& name);
    cluster::ObservationHistory<cluster::QueryResult>& query_through(const std::string& name);
    void pings_again();
    void druid_again();
    /// The same answer, at the current time.
    template <class T>
    cluster::Observation<T> renewed(const cluster::Observation<T>& before) const;
    template <class T>
    void renew(cluster::ObservationHistory<T>& history) const;

    Instant start_;
    Instant now_;
    milliseconds took_{1};
    cluster::ClusterView view_;
};

template <class T>
cluster::Observation<T> Scene::answer(T value) const {
    return {.asked = now_ + -took_, .answered = now_, .answer = std::move(value)};
}

template <class T>
cluster::Observation<T> Scene::failure(const std::string& name, Reason reason) const {
    return {.asked = now_ + -took_,
            .answered = now_,
            .answer = std::unexpected(
                Failure{reason, "question", node(name), std::string(name_of(reason))})};
}

template <class T>
cluster::Observation<T> Scene::renewed(const cluster::Observation<T>& before) const {
    auto observation = before;
    observation.asked = now_ + -1ms;
    observation.answered = now_;
    return observation;
}

template <class T>
void Scene::renew(cluster::ObservationHistory<T>& history) const {
    if (const auto* newest = history.newest()) history.record(renewed(*newest));
}

/// What `conf` tells on member `server_id` of an ensemble with `voters` voters.
cluster::Membership membership_of(int server_id, int voters);
cluster::ServerState leader_state(int synced_followers);
cluster::ServerState state_of(cluster::ServerMode mode);

/// What the processes `nodes` announce, read through `member`.
cluster::Announcements announcements_of(const std::vector<std::string>& nodes,
                                        const std::string& member);

/// The answers of two PostgreSQL servers, of which one streams to the other. `receiver` is what the
/// standby says of its receiver; empty: it has none.
cluster::DatabaseState primary_state(const std::string& name, cluster::LogPosition position,
                                     int timeline);
cluster::DatabaseState standby_state(const std::string& name, cluster::LogPosition replayed,
                                     const std::string& receiver, int timeline);

/// The configuration of the cluster that `Scene` has: three ZooKeeper members, two databases with
/// an endpoint, two masters with both roles, two Brokers, a Router and a balancer.
config::Cluster small_cluster();

inline cluster::DruidView configured_druid(const config::Druid& druid,
                                           const config::Global& global) {
    return *cluster::empty_view({.druid = druid}, global, {}).druid;
}

template <class Node>
void remove_nodes(cluster::NodesOfKind<Node>& nodes, const auto& is_gone) {
    auto all = nodes.release();
    all.remove_if(is_gone);
    nodes = cluster::NodesOfKind(std::move(all));
}

inline void learn_own_names(cluster::DruidView& view, Monotonic now) {
    for (auto& master : view.masters) {
        if (const auto named = with_new_own_name(view, master, now))
            static_cast<cluster::Process&>(master) = *named;
    }
}

}  // namespace druidwatch::test
