#pragma once

#include <array>

#include "simulation/model/setup.hpp"

namespace druidwatch::simulation {

/// One to three database servers, of which the primary streams to the others, Druid's address of
/// the primary, and perhaps Patroni. A Patroni lives and ends with its server.
///
/// All times are defaults. PostgreSQL and MySQL end a silent stream after 60 s. Patroni has ttl=30,
/// loop_wait=10 and retry_timeout=10.
class Databases {
  public:
    /// How many transactions of each server a node has.
    using Log = std::array<std::uint64_t, 3>;

    struct Node {
        Server& server;
        bool is_writable = false;
        bool streams = false;  ///< as both sides see it
        int timeline = 1;
        Log received{1, 1, 1};
        Log applied{1, 1, 1};
        Duration silence{};  ///< of its stream
        Time caught_up_at{0};
        Duration blocked{};
        milliseconds write_waits_for{0};  ///< Druid always has something to write

        bool leads() const { return server.works() && is_writable; }
    };

    Databases(const Servers& servers, Store store);

    void step(Time now);

    /// The old primary is not told.
    void promote(Node& node);
    /// The node becomes a standby of the primary, with a copy of its data.
    void demote(Node& node);
    /// Does both, and moves Druid's address.
    void fail_over(Node& to);

    const std::vector<Node>& nodes() const { return nodes_; }
    Node& node_of(const Server& server) { return nodes_[server.index]; }
    /// The node that should be the primary.
    Node& primary() { return nodes_[primary_]; }
    const Node& primary() const { return nodes_[primary_]; }
    /// The node after the primary. With only one node, this is the primary itself.
    const Node& standby() const { return nodes_[(primary_ + 1) % nodes_.size()]; }
    const Node& endpoint() const { return is_endpoint_wrong ? standby() : primary(); }
    const Node& used_by_druid() const;
    /// Whether Druid's server is a primary that commits.
    bool take_writes() const;
    /// Whether that server lets Druid's writes wait, or refuses them.
    bool block_writes() const;
    /// Whether the network and the password let this master in.
    bool admit(const Server& master) const;
    bool can_be_read_by(const Server& master) const {
        return endpoint().server.works() && admit(master);
    }
    Time store_seen_at() const { return store_seen_at_; }
    bool has_leader_key() const { return has_leader_key_; }

    bool is_cut = false;  ///< the network between the nodes
    bool is_endpoint_wrong = false;
    bool is_store_lost = false;  ///< of Patroni

  private:
    void replicate(Node& standby, Time now);
    void run_patroni(Time now);

    Store store_;
    std::vector<Node> nodes_;
    std::size_t primary_ = 0;
    Time store_seen_at_{0};
    Time key_renewed_at_{0};
    bool has_leader_key_ = true;
};

}  // namespace druidwatch::simulation
