#pragma once

#include <array>

#include "simulation/model/setup.hpp"

namespace druidwatch::simulation {

/// Two database servers, of which one streams to the other, Druid's address of the primary, and
/// perhaps Patroni. A Patroni lives and ends with its server.
///
/// All times are defaults. PostgreSQL and MySQL end a silent stream after 60 s. Patroni has ttl=30,
/// loop_wait=10 and retry_timeout=10.
class Databases {
  public:
    /// How many transactions of each of the two servers a node has.
    using Log = std::array<std::uint64_t, 2>;

    struct Node {
        Server& server;
        bool is_writable = false;
        bool streams = false;  ///< as both sides see it
        int timeline = 1;
        Log received{1, 1};
        Log applied{1, 1};
        Duration silence{};  ///< of its stream
        Time caught_up_at{0};

        bool leads() const { return server.works() && is_writable; }
    };

    Databases(const Servers& servers, Store store);

    void step(Time now);

    /// The old primary is not told.
    void promote(Node& node);
    /// The node becomes a standby of the other one, with a copy of its data.
    void demote(Node& node);
    /// Does both, and moves Druid's address.
    void fail_over();

    const std::array<Node, 2>& nodes() const { return nodes_; }
    const Node& other_than(const Node& node) const { return nodes_[1 - node.server.index]; }
    /// The one that should be the primary.
    Node& primary() { return nodes_[primary_]; }
    Node& standby() { return nodes_[1 - primary_]; }
    const Node& endpoint() const { return nodes_[is_endpoint_wrong ? 1 - primary_ : primary_]; }
    const Node& used_by_druid() const;
    /// Whether Druid can write.
    bool take_writes() const;
    Time store_seen_at() const { return store_seen_at_; }
    bool has_leader_key() const { return has_leader_key_; }

    bool is_cut = false;  ///< the network between the two
    bool is_endpoint_wrong = false;
    bool is_store_lost = false;  ///< of Patroni

  private:
    void replicate(Node& standby, Time now);
    void run_patroni(Time now);

    Store store_;
    std::array<Node, 2> nodes_;
    std::size_t primary_ = 0;
    Time store_seen_at_{0};
    Time key_renewed_at_{0};
    bool has_leader_key_ = true;
};

}  // namespace druidwatch::simulation
