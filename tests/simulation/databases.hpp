#pragma once

#include <array>
#include <optional>

#include "cluster/metadata/database_state.hpp"
#include "simulation/clock.hpp"

namespace druidwatch::simulation {

/// Two PostgreSQL servers, of which one streams to the other, and the address by which Druid finds
/// the primary.
///
/// Its times are PostgreSQL's defaults: if the other side falls silent, wal_receiver_timeout and
/// wal_sender_timeout end the stream after 60 s.
class Databases {
  public:
    explicit Databases(Clock& clock);

    void step(Time now);

    /// The standby becomes the primary. The old primary, if it is still writable, is not told.
    void promote();
    /// The node becomes a standby of the other one, with a copy of its data.
    void demote(std::size_t node);
    /// Cuts the network between the two nodes, or mends it.
    void cut(bool is_cut) { is_cut_ = is_cut; }
    /// Druid's address leads to this node from now on.
    void lead_druid_to(std::size_t node) { endpoint_ = node; }

    std::array<Server, 2>& servers() { return servers_; }
    const std::array<Server, 2>& servers() const { return servers_; }
    const Server& endpoint() const { return servers_[endpoint_]; }
    std::size_t endpoint_index() const { return endpoint_; }

    bool is_writable(std::size_t node) const { return states_[node].writable; }
    /// Whether Druid can write.
    bool take_writes() const { return endpoint().works() && is_writable(endpoint_); }
    /// Whether the node is a standby that gets the log of a primary.
    bool streams(std::size_t node) const { return states_[node].streams; }
    bool is_cut() const { return is_cut_; }

    cluster::DatabaseState answer_of(std::size_t node) const;

  private:
    struct State {
        bool writable = false;
        bool streams = false;
        int timeline = 1;
        cluster::LogPosition position = 0x3000000;
        std::optional<Time> unheard_since{};  ///< the other side of its stream
    };

    Clock& clock_;
    std::array<Server, 2> servers_;
    std::array<State, 2> states_;
    std::size_t endpoint_ = 0;
    bool is_cut_ = false;
};

}  // namespace druidwatch::simulation
